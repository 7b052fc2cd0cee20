package dev.portolan.api.grpc;

import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.internal.http.HttpServerRequestWrapper;

import org.jspecify.annotations.Nullable;

/**
 * A request wrapper that limits the bytes and messages of a gRPC call before Vert.x buffers them.
 * This is needed because Vert.x runs the handler for every message, even in a unary call. A call
 * that exceeds a limit is reset with ENHANCE_YOUR_CALM, which clients report as RESOURCE_EXHAUSTED.
 * Confined to the event loop.
 *
 * @see <a href="https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md">gRPC over
 *     HTTP/2</a>
 */
final class BoundedGrpcRequest extends HttpServerRequestWrapper {
    private static final int ENHANCE_YOUR_CALM = 0xb;

    /** The size of the gRPC message prefix: a compression flag and a four-byte length. */
    private static final int PREFIX_BYTES = 5;

    /**
     * The reflection service ignores back pressure, so each request reserves memory for its
     * response.
     */
    private static final int REFLECTION_RESPONSE_BYTES = 64 * 1024;

    private final RequestPermit permit;
    private final boolean isReflection;
    private int messageCount;
    private int prefixBytesRead;
    private long remainingMessageBytes;
    private boolean rejected;

    BoundedGrpcRequest(HttpServerRequest request, RequestPermit permit) {
        super((HttpServerRequestInternal) request);
        this.permit = permit;
        isReflection = String.valueOf(request.path()).startsWith("/grpc.reflection.");
        if (String.valueOf(request.path()).startsWith("/grpc.")) {
            // Only GrpcCallExecutor cancels the timer of a deadline. The client enforces these.
            request.headers().remove("grpc-timeout");
        }
    }

    @Override
    public HttpServerRequest handler(@Nullable Handler<Buffer> handler) {
        super.handler(handler == null ? null : data -> onData(data, handler));
        return this;
    }

    private void onData(Buffer data, Handler<Buffer> handler) {
        if (rejected) {
            return;
        }
        long newMessages = countMessages(data);
        try {
            permit.reserveInput(
                    data.length() + (isReflection ? newMessages * REFLECTION_RESPONSE_BYTES : 0));
            rejected = messageCount > 1 && !isReflection;
        } catch (ThrottledException e) {
            rejected = true;
        }
        if (!rejected) {
            handler.handle(data);
        } else if (!response().ended()) {
            response().reset(ENHANCE_YOUR_CALM);
        }
    }

    /** Returns the number of messages that start in this data. */
    private int countMessages(Buffer data) {
        int before = messageCount;
        int position = 0;
        while (position < data.length()) {
            if (prefixBytesRead < PREFIX_BYTES) {
                if (prefixBytesRead++ == 0) {
                    messageCount++;
                } else {
                    remainingMessageBytes =
                            (remainingMessageBytes << 8) | data.getUnsignedByte(position);
                }
                position++;
            } else {
                int skipped = (int) Math.min(remainingMessageBytes, data.length() - position);
                position += skipped;
                remainingMessageBytes -= skipped;
            }
            if (prefixBytesRead == PREFIX_BYTES && remainingMessageBytes == 0) {
                prefixBytesRead = 0;
            }
        }
        return messageCount - before;
    }
}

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
 * A request wrapper that limits the bytes and messages of a gRPC call before Vert.x buffers them. This is needed because Vert.x runs the handler for every message, even in a unary call. A call that exceeds a limit is reset with ENHANCE_YOUR_CALM, which clients report as RESOURCE_EXHAUSTED. Confined to the event loop.
 * @see <a href="https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md">gRPC over HTTP/2</a>
 */
final class BoundedCall extends HttpServerRequestWrapper {
    private static final int ENHANCE_YOUR_CALM = 0xb;

    /**
 * The size of the gRPC message prefix: a compression flag and a four-byte length.
 */
    private static final int PREFIX_BYTES = 5;

    /**
 * The reflection service ignores back pressure, so each request reserves memory for its response.
 */
    private static final int REFLECTION_ANSWER_BYTES = 64 * 1024;

    private final RequestPermit permit;
    private final boolean isReflection;
    private int messages;
    private int prefixRead;
    private long remaining;
    private boolean refused;

    BoundedCall(HttpServerRequest request, RequestPermit permit) {
        super((HttpServerRequestInternal) request);
        this.permit = permit;
        isReflection = String.valueOf(request.path()).startsWith("/grpc.reflection.");
    }

    @Override
    public HttpServerRequest handler(@Nullable Handler<Buffer> handler) {
        super.handler(handler == null ? null : data -> pass(data, handler));
        return this;
    }

    private void pass(Buffer data, Handler<Buffer> handler) {
        if (refused) {
            return;
        }
        long started = countMessages(data);
        try {
            permit.receive(data.length() + (isReflection ? started * REFLECTION_ANSWER_BYTES : 0));
            refused = messages > 1 && !isReflection;
        } catch (ThrottledException e) {
            refused = true;
        }
        if (!refused) {
            handler.handle(data);
        } else if (!response().ended()) {
            response().reset(ENHANCE_YOUR_CALM);
        }
    }

    /** Returns the number of messages that start in this data. */
    private int countMessages(Buffer data) {
        int before = messages;
        int at = 0;
        while (at < data.length()) {
            if (prefixRead < PREFIX_BYTES) {
                if (prefixRead++ == 0) {
                    messages++;
                } else {
                    remaining = (remaining << 8) | data.getUnsignedByte(at);
                }
                at++;
            } else {
                int skipped = (int) Math.min(remaining, data.length() - at);
                at += skipped;
                remaining -= skipped;
            }
            if (prefixRead == PREFIX_BYTES && remaining == 0) {
                prefixRead = 0;
            }
        }
        return messages - before;
    }
}

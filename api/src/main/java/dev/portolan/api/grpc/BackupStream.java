package dev.portolan.api.grpc;

import com.google.protobuf.ByteString;

import dev.portolan.api.grpc.v1.CreateBackupRequest;
import dev.portolan.api.grpc.v1.CreateBackupResponse;

import io.vertx.core.Context;
import io.vertx.grpc.server.GrpcServerRequest;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * An output stream that sends a backup to a gRPC client in chunks. Writes block while the client is not reading, which bounds memory use. For use by one writer thread.
 */
final class BackupStream extends OutputStream {
    private static final int PART_BYTES = 64 * 1024;
    private static final int MOST_UNWRITTEN = 16;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Context context;
    private final GrpcServerRequest<CreateBackupRequest, CreateBackupResponse> call;
    private final byte[] part = new byte[PART_BYTES];
    private final Semaphore room = new Semaphore(MOST_UNWRITTEN);
    private int filled;
    private long bytes;

    /**
 * Set on the call's Vert.x context, and read by the writer thread.
 */
    private volatile boolean gone;

    /**
 * Must be called on the call's Vert.x context.
 */
    BackupStream(
            Context context, GrpcServerRequest<CreateBackupRequest, CreateBackupResponse> call) {
        this.context = context;
        this.call = call;
        call.errorHandler(error -> leave());
        call.exceptionHandler(error -> leave());
        call.response().exceptionHandler(error -> leave());
        // Vert.x ends a call at its deadline without calling any of these handlers.
        Optional.ofNullable(call.deadline())
                .ifPresent(deadline -> deadline.onSuccess(_ -> leave()));
    }

    long bytes() {
        return bytes;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
        int at = from;
        while (at < from + length) {
            int count = Math.min(part.length - filled, from + length - at);
            System.arraycopy(source, at, part, filled, count);
            filled += count;
            at += count;
            bytes += count;
            if (filled == part.length) {
                send();
            }
        }
    }

    /**
 * Sends the last chunk, waits until all chunks are written, and completes the call.
 */
    void end() throws IOException {
        if (filled > 0) {
            send();
        }
        awaitRoom(MOST_UNWRITTEN);
        context.runOnContext(turn -> {
            if (!gone) {
                call.response().end();
            }
        });
    }

    private void send() throws IOException {
        awaitRoom(1);
        CreateBackupResponse next =
                CreateBackupResponse.newBuilder()
                        .setPart(ByteString.copyFrom(part, 0, filled))
                        .build();
        filled = 0;
        context.runOnContext(turn -> {
            if (gone) {
                room.release();
            } else {
                call.response()
                        .write(next)
                        .onComplete(written -> room.release(), failed -> leave());
            }
        });
    }

    private void awaitRoom(int parts) throws IOException {
        try {
            if (!room.tryAcquire(parts, PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new QueryException(
                        QueryException.Reason.OVERLOADED,
                        "the client has not read any backup data for " + PATIENCE.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("this node is shutting down", e);
        }
        if (gone) {
            throw new IOException("the client disconnected");
        }
    }

    private void leave() {
        gone = true;
        // Wake a blocked writer so that it sees the cancellation.
        room.release(MOST_UNWRITTEN);
    }
}

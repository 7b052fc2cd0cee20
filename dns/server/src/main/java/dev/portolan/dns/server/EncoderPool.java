package dev.portolan.dns.server;

import dev.portolan.dns.wire.ReplyEncoder;

import java.util.concurrent.ArrayBlockingQueue;

/**
 * A pool of encoders for short-lived threads, because each encoder holds a 64 KiB buffer.
 * Thread-safe.
 */
final class EncoderPool {
    private static final int MAX_IDLE = 32;

    private final ArrayBlockingQueue<ReplyEncoder> idle = new ArrayBlockingQueue<>(MAX_IDLE);

    ReplyEncoder acquire() {
        ReplyEncoder encoder = idle.poll();
        return encoder == null ? new ReplyEncoder() : encoder;
    }

    void release(ReplyEncoder encoder) {
        idle.offer(encoder);
    }
}

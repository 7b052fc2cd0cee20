package dev.portolan.dns.server;

import dev.portolan.dns.wire.ReplyEncoder;

import java.util.concurrent.ArrayBlockingQueue;

/**
 * A pool of encoders for short-lived threads, because each encoder holds a 64 KiB buffer. Thread-safe.
 */
final class Encoders {
    private static final int KEPT = 32;

    private final ArrayBlockingQueue<ReplyEncoder> idle = new ArrayBlockingQueue<>(KEPT);

    ReplyEncoder take() {
        ReplyEncoder encoder = idle.poll();
        return encoder == null ? new ReplyEncoder() : encoder;
    }

    void giveBack(ReplyEncoder encoder) {
        idle.offer(encoder);
    }
}

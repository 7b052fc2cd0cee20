package dev.portolan.replication.mover;

import java.io.IOException;

/** The frame types of the mover protocol, and their wire codes. A code is never reassigned. */
enum FrameType {
    HELLO(2),
    WELCOME(3),
    REFUSED(4),
    MANIFEST(5),
    NEED(6),
    NEED_END(7),
    PAGES(8),
    COMMIT(9),
    STORED(10),
    MANIFEST_END(11),
    KEEP_ALIVE(12),
    MISMATCH(13),
    BASE(14);

    final int code;

    FrameType(int code) {
        this.code = code;
    }

    static FrameType of(int code) throws IOException {
        for (FrameType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        throw new IOException("frame of unknown type " + code);
    }
}

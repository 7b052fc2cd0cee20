package dev.portolan.replication.mover;

import java.io.IOException;

/** The receiver's refusal of a snapshot transfer. The message is the reason that it sends. */
final class TransferRefusedException extends IOException {
    private final FrameType type;

    TransferRefusedException(String reason) {
        this(FrameType.REFUSED, reason);
    }

    /** Creates a refusal that travels as REFUSED or, for a damaged page, as MISMATCH. */
    TransferRefusedException(FrameType type, String reason) {
        super(reason);
        this.type = type;
    }

    FrameType type() {
        return type;
    }
}

package dev.portolan.replication.mover;

import java.io.IOException;

/**
 * The receiver's refusal of a snapshot transfer. The message is the reason sent in the REFUSED
 * frame.
 */
final class TransferRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    TransferRefusedException(String reason) {
        super(reason);
    }
}

package dev.portolan.replication.mover;

import java.io.IOException;

/**
 * The receiver's refusal of a snapshot transfer. The message is the reason sent in the REFUSED frame.
 */
final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String reason) {
        super(reason);
    }
}

package dev.portolan.model.net;

/** A certificate or key is unusable. The message names its source and never quotes it. */
public final class PemException extends IllegalArgumentException {
    PemException(String message) {
        super(message);
    }

    PemException(String message, Throwable cause) {
        super(message, cause);
    }
}

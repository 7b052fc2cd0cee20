package dev.portolan.control.store.encryption;

/**
 * A key is missing, wrong or unreadable. The message names the file and the remedy, and no secret.
 */
public final class EncryptionException extends RuntimeException {
    public EncryptionException(String message) {
        super(message);
    }

    EncryptionException(String message, Throwable cause) {
        super(message, cause);
    }
}

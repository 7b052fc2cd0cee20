package dev.portolan.compat.migrate;

/** A refusal of a migration's input as a whole. The message says what would be right. */
public final class MigrationException extends RuntimeException {
    MigrationException(String message) {
        super(message);
    }
}

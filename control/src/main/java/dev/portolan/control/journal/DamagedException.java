package dev.portolan.control.journal;

/**
 * Thrown when a {@link SealedFile} fails validation. The message names the file and the failed check.
 */
final class DamagedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String found;

    DamagedException(String found) {
        super(found);
        this.found = found;
    }

    String found() {
        return found;
    }
}

package dev.portolan.replication.generation;

import java.io.IOException;

/** Corruption of a generation. Any other {@link IOException} says nothing about its content. */
public final class DamagedGenerationException extends IOException {
    public DamagedGenerationException(String message) {
        super(message);
    }

    DamagedGenerationException(String message, Throwable cause) {
        super(message, cause);
    }
}

package dev.portolan.control.raft.journal;

/**
 * Thrown when a {@link ChecksummedFile} fails validation. The message names the file and the failed
 * check.
 */
final class CorruptFileException extends RuntimeException {
    private final String problem;

    CorruptFileException(String problem) {
        super(problem);
        this.problem = problem;
    }

    String problem() {
        return problem;
    }
}

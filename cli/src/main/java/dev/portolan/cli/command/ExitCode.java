package dev.portolan.cli.command;

/** The exit codes of the command line. The reference page lists them from here. */
public enum ExitCode {
    SUCCESS(0, "The command succeeded."),
    FAILURE(1, "The command failed, or a check found a problem. The output says why."),
    USAGE(2, "The command line is invalid. Nothing was done."),
    /** The JVM exits with this code itself, because of {@code -XX:+ExitOnOutOfMemoryError}. */
    OUT_OF_MEMORY(3, "The Java heap is full. Raise `PORTOLAN_HEAP`."),
    OUTCOME_UNKNOWN(
            4,
            "A request timed out or lost its connection, so the change may have been made, in whole"
                    + " or in part. The error says how to check."),
    UNFINISHED(
            5,
            "The change was accepted, but did not complete within `--timeout`. The output says how"
                    + " to follow or finish it."),
    OUTPUT_LOST(
            6,
            "The command succeeded, but could not write its output, for example to a closed pipe or"
                    + " a full disk."),
    DIFF_FAILED(
            7,
            "`diff` could not compare. For it, as for `kubectl diff`, 1 means that something would"
                    + " change."),
    INTERNAL_ERROR(
            70,
            "A bug stopped the command, or a control node stopped itself, for example after a disk"
                    + " error or its removal.");

    private final int value;
    private final String meaning;

    ExitCode(int value, String meaning) {
        this.value = value;
        this.meaning = meaning;
    }

    public int value() {
        return value;
    }

    /** Returns the description for users, as Markdown. */
    public String meaning() {
        return meaning;
    }
}

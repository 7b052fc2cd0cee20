package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException.Reason;

import picocli.CommandLine.Command;

import java.util.Optional;

/**
 * The mixin of every command that changes a cluster. It records how far the command got, so that
 * {@link FailureReporter} can say whether a timeout or a lost connection left a change behind.
 */
@Command
public final class ChangeTracker {
    private Optional<String> howToCheck = Optional.empty();
    private boolean hasSeveralRequests;

    /**
     * Marks that the next request makes the change.
     *
     * @param check continues the sentence "To check, ", without a full stop
     */
    public void begin(String check) {
        howToCheck = Optional.of(check);
    }

    /** Marks that, from now on, a change may exist even if a request cannot be sent. */
    void beginSteps(String check) {
        begin(check);
        hasSeveralRequests = true;
    }

    /** Returns the advice after a request failed in this way; empty if nothing was changed. */
    Optional<String> uncertainty(Reason reason) {
        return howToCheck
                .filter(_ -> hasSeveralRequests || reason == Reason.NO_RESULT)
                .map(check ->
                        "The change may have been made%s. To check, %s."
                                .formatted(
                                        hasSeveralRequests ? ", in whole or in part" : "", check));
    }
}

package dev.portolan.demo;

import com.google.common.base.Throwables;

import dev.portolan.cli.client.ClientException;

import java.net.BindException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * The translation of a {@link BindException} during the demo's startup into an error for the user.
 */
final class BindFailures {
    private BindFailures() {}

    /**
     * Returns an error with the address and a remedy; empty if the failure was not caused by a
     * failed bind.
     */
    static Optional<ClientException> explain(Throwable failure) {
        // A listener names its address in the exception that it wraps around the JDK's.
        Throwable wrapper = failure;
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof BindException) {
                return Optional.of(
                        new ClientException(
                                wrapper.getMessage()
                                        + "; the demo uses fixed addresses: if another demo is"
                                        + " running, stop it first"));
            }
            if (!(cause instanceof ExecutionException || cause instanceof CompletionException)) {
                wrapper = cause;
            }
        }
        return Optional.empty();
    }
}

package dev.portolan.daemon.demo;

import dev.portolan.cli.client.ClientException;

import java.net.BindException;
import java.util.Optional;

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
        String listenerMessage = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof BindException) {
                return Optional.of(
                        new ClientException(
                                (listenerMessage.isEmpty() ? message : listenerMessage)
                                        + "; the demo uses fixed addresses: if another demo is"
                                        + " running, stop it first"));
            }
            if (message.startsWith("cannot listen")) {
                listenerMessage = message;
            }
        }
        return Optional.empty();
    }
}

package dev.portolan.daemon.client;

/** An expected failure of a command. The command line prints its message without a stack trace. */
public final class ClientException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ClientException(String message) {
        super(message);
    }

    public ClientException(String message, Throwable cause) {
        super(message + " (" + cause.getMessage() + ")", cause);
    }
}

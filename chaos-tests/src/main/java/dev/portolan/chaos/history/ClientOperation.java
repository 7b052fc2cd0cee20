package dev.portolan.chaos.history;

import java.util.OptionalLong;

/**
 * One call of one client in a history.
 *
 * @param client the client's name, for reports
 * @param action the request and its result; without a response, the result that the call has if it
 *     takes effect
 * @param invokedAt the start time, on a clock that all clients share
 * @param returnedAt the time of the response; empty if the response was lost, in which case the
 *     call may take effect at any time after its start, or never
 * @param <A> the model's action type
 */
public record ClientOperation<A>(String client, A action, long invokedAt, OptionalLong returnedAt) {
    public ClientOperation {
        if (returnedAt.isPresent() && returnedAt.getAsLong() < invokedAt) {
            throw new IllegalArgumentException(
                    action
                            + " returned at "
                            + returnedAt
                            + ", before it was invoked at "
                            + invokedAt);
        }
    }

    /** Creates an operation that got a response. */
    public static <A> ClientOperation<A> completed(
            String client, A action, long invokedAt, long returnedAt) {
        return new ClientOperation<>(client, action, invokedAt, OptionalLong.of(returnedAt));
    }

    /** Creates an operation whose outcome is unknown. */
    public static <A> ClientOperation<A> ambiguous(String client, A action, long invokedAt) {
        return new ClientOperation<>(client, action, invokedAt, OptionalLong.empty());
    }

    public boolean isAmbiguous() {
        return returnedAt.isEmpty();
    }

    @Override
    public String toString() {
        return "%s [%d, %s] %s"
                .formatted(
                        client,
                        invokedAt,
                        returnedAt.isPresent() ? Long.toString(returnedAt.getAsLong()) : "?",
                        action);
    }
}

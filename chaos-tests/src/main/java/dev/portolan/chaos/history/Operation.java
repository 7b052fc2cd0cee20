package dev.portolan.chaos.history;

import java.util.OptionalLong;

/**
 * One call of one client in a history.
 * @param client the client's name, for reports
 * @param action the request and its result; without a response, the result that the call has if it takes effect
 * @param invoked the start time, on a clock that all clients share
 * @param returned the time of the response; empty if the response was lost, in which case the call may take effect at any time after its start, or never
 * @param <A> the model's action type
 */
public record Operation<A>(String client, A action, long invoked, OptionalLong returned) {
    public Operation {
        if (returned.isPresent() && returned.getAsLong() < invoked) {
            throw new IllegalArgumentException(
                    action + " returned at " + returned + ", before it was invoked at " + invoked);
        }
    }

    /**
 * Creates an operation that got a response.
 */
    public static <A> Operation<A> answered(String client, A action, long invoked, long returned) {
        return new Operation<>(client, action, invoked, OptionalLong.of(returned));
    }

    /**
 * Creates an operation whose outcome is unknown.
 */
    public static <A> Operation<A> ambiguous(String client, A action, long invoked) {
        return new Operation<>(client, action, invoked, OptionalLong.empty());
    }

    public boolean isAmbiguous() {
        return returned.isEmpty();
    }

    @Override
    public String toString() {
        return "%s [%d, %s] %s"
                .formatted(
                        client,
                        invoked,
                        returned.isPresent() ? Long.toString(returned.getAsLong()) : "?",
                        action);
    }
}

package dev.portolan.api.audit;

import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.UserIdentity;

import io.vertx.core.http.HttpServerRequest;

import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The entry point for audit logging: creates a {@link RequestAudit} for each request. Thread-safe.
 */
@FunctionalInterface
public interface AuditLog {
    AuditLog DISABLED = (_, _) -> RequestAudit.NONE;

    /**
     * Starts a record and sets the response header {@code Audit-Id}. Call it on the request's event
     * loop.
     */
    default RequestAudit begin(HttpServerRequest request, AuthenticationResult authentication) {
        return begin(AuditedRequest.of(request), authentication);
    }

    /** Starts a record, on any thread. */
    RequestAudit begin(AuditedRequest request, AuthenticationResult authentication);

    /**
     * Returns a log that follows a policy.
     *
     * @param sink receives each event as one line of JSON; must not block
     */
    static AuditLog of(AuditPolicy policy, Consumer<String> sink, InstantSource clock) {
        return (request, authentication) -> {
            Optional<UserIdentity> user =
                    switch (authentication) {
                        case AuthenticationResult.Authenticated(UserIdentity identity) ->
                                Optional.of(identity);
                        case AuthenticationResult.Anonymous _ ->
                                Optional.of(UserIdentity.ANONYMOUS);
                        case AuthenticationResult.Rejected _ -> Optional.empty();
                    };
            AuditAttributes info = AuditAttributes.of(request);
            AuditPolicy.RequestConfig config = policy.evaluate(user, info);
            if (config.level() == AuditPolicy.Level.None) {
                return RequestAudit.NONE;
            }
            var event = new AuditEvent(info, config, sink, clock);
            event.onRequestReceived(request, user, authentication);
            return event;
        };
    }
}

package dev.portolan.api.audit;

import dev.portolan.api.security.Authentication;
import dev.portolan.api.security.Identity;

import io.vertx.core.http.HttpServerRequest;

import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The entry point for audit logging: creates a {@link RequestAudit} for each request. Thread-safe.
 */
@FunctionalInterface
public interface AuditLog {
    AuditLog OFF = (_, _) -> RequestAudit.NONE;

    /**
     * Starts a record and sets the response header {@code Audit-Id}. Call it on the request's event
     * loop.
     */
    default RequestAudit begin(HttpServerRequest request, Authentication authentication) {
        return begin(
                new AuditedRequest(
                        request.method().name(),
                        Objects.requireNonNullElse(request.path(), "/"),
                        request.query(),
                        request.headers(),
                        request.remoteAddress(),
                        id -> request.response().putHeader("Audit-Id", id)),
                authentication);
    }

    /** Starts a record, on any thread. */
    RequestAudit begin(AuditedRequest request, Authentication authentication);

    /**
     * Returns a log that follows a policy.
     *
     * @param lines receives each event as one line of JSON; must not block
     */
    static AuditLog of(AuditPolicy policy, Consumer<String> lines, InstantSource clock) {
        return (request, authentication) -> {
            Optional<Identity> user =
                    switch (authentication) {
                        case Authentication.Authenticated(Identity identity) ->
                                Optional.of(identity);
                        case Authentication.Anonymous _ -> Optional.of(Identity.ANONYMOUS);
                        case Authentication.Refused _ -> Optional.empty();
                    };
            RequestInfo info = RequestInfo.of(request);
            AuditPolicy.Detail detail = policy.detailOf(user, info);
            if (detail.level() == AuditPolicy.Level.None) {
                return RequestAudit.NONE;
            }
            var event = new AuditEvent(info, detail, lines, clock);
            event.received(request, user, authentication);
            return event;
        };
    }
}

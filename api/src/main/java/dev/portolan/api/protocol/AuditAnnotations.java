package dev.portolan.api.protocol;

import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The way from the request that the current thread handles to the annotations of its audit event.
 */
public final class AuditAnnotations {
    /** The key of the authorizer's decision, which is {@code allow} or {@code forbid}. */
    public static final String DECISION = "authorization.k8s.io/decision";

    /**
     * The prefix of the keys of webhooks' patches, which are logged only with the request's body.
     */
    public static final String WEBHOOK_PATCH = "patch.webhook.admission.k8s.io/";

    private static final ScopedValue<BiConsumer<String, String>> CURRENT =
            ScopedValue.newInstance();

    private AuditAnnotations() {}

    /** Handles a request, and passes the key and value of each annotation to {@code event}. */
    public static <T> T sendTo(BiConsumer<String, String> event, Supplier<T> handler) {
        return ScopedValue.where(CURRENT, event).call(handler::get);
    }

    /** Annotates the current request, if it is audited. The first value of a key stays. */
    public static void add(String key, String value) {
        current().accept(key, value);
    }

    /** Returns the receiver of the current request's annotations, for use on another thread. */
    public static BiConsumer<String, String> current() {
        return CURRENT.orElse((_, _) -> {});
    }
}

package dev.portolan.members.apply;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A copy cannot be rendered, because an override fails. The member keeps the copy that it has. */
public final class OverrideFailure extends RuntimeException {
    /** The reason of the event, and of the Placement's condition {@code Applied}. */
    public static final String REASON = "OverrideFailed";

    private static final long serialVersionUID = 1L;

    OverrideFailure(OverrideResult.Failed failed) {
        super(failed.message(), null, false, false);
    }

    /** Returns true if the reason why an object was not applied is the message of this failure. */
    public static boolean isCauseOf(String problem) {
        return problem.startsWith(OverrideResult.Failed.MESSAGE_PREFIX);
    }

    /** Returns the namespaces of the objects that wait because of such a failure. */
    static Set<Namespace> namespacesOf(Map<ResourceKey, String> waiting) {
        return waiting.entrySet().stream()
                .filter(entry -> isCauseOf(entry.getValue()))
                .map(entry -> entry.getKey().namespace())
                .collect(Collectors.toSet());
    }

    /** A copy that cannot be updated may still need what only its former overrides refer to. */
    static Optional<String> reasonToKeep(
            ResourceKey orphan, Set<Namespace> failing, ApplyContext context) {
        return failing.contains(orphan.namespace())
                        && Placement.CONFIGURATION_TYPES.contains(orphan.type())
                        && context.desiredState().templateExists().test(orphan)
                ? Optional.of("is kept while an override in its namespace fails")
                : Optional.empty();
    }
}

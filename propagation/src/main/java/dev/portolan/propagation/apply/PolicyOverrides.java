package dev.portolan.propagation.apply;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Finds the rules of placement policies that select an object. Pure.
 *
 * <p>Several policies can reach one object through the workloads that depend on it. Their rules
 * apply in reverse order of precedence, and those of the policy that places the object itself come
 * last, so that they win. Of several versions of one policy, only the newest applies.
 */
final class PolicyOverrides {
    private static final Comparator<Source> FRESHNESS =
            Comparator.comparing((Source source) -> !source.policy().isFormer())
                    .thenComparing(source -> source.stored().revision())
                    .thenComparing(Source::isOwn);
    private static final Comparator<Source> ORDER =
            Comparator.comparing(Source::isOwn)
                    .thenComparing(Source::policy, PlacementPolicy.PRECEDENCE.reversed());

    private record Source(PlacementPolicy policy, StoredObject stored, boolean isOwn) {
        Overrides rulesFor(Document object) {
            return (isOwn
                            ? Overrides.forPlaced(policy, object)
                            : Overrides.forDependency(policy, object))
                    .writtenBy(PolicyAuthor.of(stored.content()));
        }
    }

    private PolicyOverrides() {}

    /** Returns {@link Overrides#UNKNOWN} if a Placement is out of date. */
    static Overrides of(
            StoredObject template,
            List<PlacedWorkload> users,
            Function<ResourceKey, Optional<StoredObject>> objects) {
        List<PlacedWorkload> propagating =
                users.stream().filter(user -> user.propagates(template.key())).toList();

        Map<ResourceKey, Source> byOrigin = new HashMap<>();
        for (PlacedWorkload user : propagating) {
            Optional<ResourceKey> policyKey = user.placement().policyKey();
            if (policyKey.isEmpty()) {
                continue;
            }
            Optional<StoredObject> stored = policyKey.flatMap(objects);
            Optional<PlacementPolicy> policy;
            try {
                policy = stored.flatMap(object -> Overrides.readPolicy(object.content()));
            } catch (DocumentException e) {
                return Overrides.UNKNOWN; // The scheduler reports the policy.
            }
            if (stored.isEmpty()
                    || policy.filter(found -> hasDropped(found, objects.apply(user.workload())))
                            .isPresent()) {
                return Overrides.UNKNOWN;
            }
            boolean isOwn = user.workload().equals(template.key());
            policy.ifPresent(found ->
                    byOrigin.merge(
                            FormerPolicy.originOf(found.key()),
                            new Source(found, stored.get(), isOwn),
                            BinaryOperator.maxBy(FRESHNESS)));
        }
        List<Overrides> parts =
                byOrigin.values().stream()
                        .sorted(ORDER)
                        .map(source -> source.rulesFor(template.content()))
                        .toList();
        return parts.isEmpty() ? Overrides.NONE : Overrides.concat(parts);
    }

    private static boolean hasDropped(PlacementPolicy policy, Optional<StoredObject> workload) {
        return !policy.isFormer()
                && workload.filter(template -> !policy.selects(template.content())).isPresent();
    }
}

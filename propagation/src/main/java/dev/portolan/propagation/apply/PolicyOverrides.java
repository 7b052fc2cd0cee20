package dev.portolan.propagation.apply;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Finds the rules of placement policies that select an object. Pure.
 *
 * <p>Several policies can reach one object through the workloads that depend on it. Their rules
 * apply in reverse order of precedence, and those of the policy that places the object itself come
 * last, so that they win.
 */
final class PolicyOverrides {
    private PolicyOverrides() {}

    /** Returns {@link Overrides#UNKNOWN} if a Placement is out of date. */
    static Overrides of(
            StoredObject template,
            List<PlacedWorkload> users,
            Function<ResourceKey, Optional<StoredObject>> objects) {
        List<PlacedWorkload> propagating =
                users.stream().filter(user -> user.propagates(template.key())).toList();

        Map<String, Optional<PolicyAuthor>> authors = new HashMap<>();
        Optional<PlacementPolicy> own = Optional.empty();
        Set<PlacementPolicy> reaching = new TreeSet<>(PlacementPolicy.PRECEDENCE.reversed());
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
            policy.ifPresent(found ->
                    authors.computeIfAbsent(
                            found.display(), _ -> PolicyAuthor.of(stored.get().content())));
            if (user.workload().equals(template.key())) {
                own = policy;
            } else {
                policy.ifPresent(reaching::add);
            }
        }
        own.ifPresent(
                placing -> reaching.removeIf(policy -> policy.display().equals(placing.display())));
        Document content = template.content();
        Function<PlacementPolicy, Optional<PolicyAuthor>> author =
                policy -> authors.getOrDefault(policy.display(), Optional.empty());
        List<Overrides> parts = new ArrayList<>();
        reaching.forEach(policy ->
                parts.add(
                        Overrides.forDependency(policy, content).writtenBy(author.apply(policy))));
        own.ifPresent(policy ->
                parts.add(Overrides.forPlaced(policy, content).writtenBy(author.apply(policy))));
        return parts.isEmpty() ? Overrides.NONE : Overrides.concat(parts);
    }

    private static boolean hasDropped(PlacementPolicy policy, Optional<StoredObject> workload) {
        return !policy.isFormer()
                && workload.filter(template -> !policy.selects(template.content())).isPresent();
    }
}

package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.MemberFacts;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the {@link MemberFacts} from a member's cached objects: the types that can be watched,
 * autoscalers and bound volume claims. Pure.
 */
final class MemberFactsReader {
    private MemberFactsReader() {}

    /**
     * Returns the facts after a change. Each list is read again only if an object enters it, leaves
     * it or changes its entry.
     *
     * @param changed the keys that differ between the two snapshots
     */
    static MemberFacts next(
            WorkloadRules rules,
            MemberFacts facts,
            MemberSnapshot before,
            MemberSnapshot after,
            Set<ResourceKey> changed,
            Set<ResourceKey> usedObjects,
            Map<String, Integer> adoptable,
            Set<ResourceKey> orphanedWorkloads) {
        BiPredicate<Predicate<ResourceType>, Function<Document, ?>> differs =
                (types, entry) ->
                        changed.stream()
                                .filter(key -> types.test(key.type()))
                                .anyMatch(key ->
                                        !before.find(key)
                                                .map(entry)
                                                .equals(after.find(key).map(entry)));
        return new MemberFacts(
                after.types(),
                after.unwatchableTypes(),
                differs.test(
                                ResourceType.AUTOSCALERS::equals,
                                autoscaler -> autoscaler.at("spec", "scaleTargetRef"))
                        ? autoscalers(after, rules)
                        : facts.autoscalers(),
                adoptable,
                differs.test(ResourceType.VOLUME_CLAIMS::equals, BoundClaims::holdsData)
                        ? BoundClaims.byNamespace(after.all(ResourceType.VOLUME_CLAIMS))
                        : facts.volumeClaims(),
                usedObjects,
                orphanedWorkloads);
    }

    private static Map<ResourceKey, String> autoscalers(
            MemberSnapshot snapshot, WorkloadRules rules) {
        Map<ResourceKey, String> autoscalers = new HashMap<>();
        for (Document autoscaler : snapshot.all(ResourceType.AUTOSCALERS)) {
            JsonNode target = autoscaler.at("spec", "scaleTargetRef");
            ResourceType type =
                    rules.typeOf(target.path("apiVersion").asText(), target.path("kind").asText());
            autoscalers.merge(
                    new ResourceKey(type, autoscaler.namespace(), target.path("name").asText()),
                    autoscaler.name(),
                    BinaryOperator.minBy(Comparator.naturalOrder()));
        }
        return autoscalers;
    }
}

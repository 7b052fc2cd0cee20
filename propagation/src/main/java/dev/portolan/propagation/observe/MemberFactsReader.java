package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.math.IntMath;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.MemberFacts;
import dev.portolan.propagation.apply.ResourceTypeResolver;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the {@link MemberFacts} from a member's cached objects: the types that can be watched,
 * autoscalers, adoptable workloads and bound volume claims. A workload is adoptable if another
 * federation's control cluster applied it, the member offers it with an annotation, or it has left
 * {@link OrphanedPods}. Pure.
 */
final class MemberFactsReader {
    /**
     * Limits the size of a MemberCluster. Adopted workloads leave the list, so the remaining ones
     * appear later.
     */
    private static final int MAX_ADOPTABLE = 5_000;

    private MemberFactsReader() {}

    /**
     * Returns the facts after a change. Each list is read again only if an object enters it, leaves
     * it or changes its entry.
     *
     * @param changed the keys that differ between the two snapshots
     */
    static MemberFacts next(
            MemberFacts facts,
            MemberSnapshot before,
            MemberSnapshot after,
            Set<ResourceKey> changed,
            Set<ResourceKey> usedObjects,
            FederationUid federation) {
        BiPredicate<Predicate<ResourceType>, Function<Document, ?>> differs =
                (types, entry) ->
                        changed.stream()
                                .filter(key -> types.test(key.type()))
                                .anyMatch(key ->
                                        !before.find(key)
                                                .map(entry)
                                                .equals(after.find(key).map(entry)));
        return new MemberFacts(
                after.objects().keySet(),
                after.unwatchableTypes(),
                differs.test(
                                ResourceType.AUTOSCALERS::equals,
                                autoscaler -> autoscaler.at("spec", "scaleTargetRef"))
                        ? autoscalers(after)
                        : facts.autoscalers(),
                differs.test(
                                MemberFactsReader::isAdoptable,
                                object ->
                                        isAdoptable(object, federation) ? replicasOf(object) : null)
                        ? adoptable(after, federation)
                        : facts.adoptable(),
                differs.test(ResourceType.VOLUME_CLAIMS::equals, BoundClaims::holdsData)
                        ? BoundClaims.byNamespace(after.all(ResourceType.VOLUME_CLAIMS))
                        : facts.volumeClaims(),
                usedObjects);
    }

    private static Map<ResourceKey, String> autoscalers(MemberSnapshot snapshot) {
        Map<ResourceKey, String> autoscalers = new HashMap<>();
        for (Document autoscaler : snapshot.all(ResourceType.AUTOSCALERS)) {
            JsonNode target = autoscaler.at("spec", "scaleTargetRef");
            ResourceType type =
                    ResourceTypeResolver.resolve(
                            target.path("apiVersion").asText(),
                            target.path("kind").asText(),
                            List.of());
            autoscalers.merge(
                    new ResourceKey(type, autoscaler.namespace(), target.path("name").asText()),
                    autoscaler.name(),
                    BinaryOperator.minBy(Comparator.naturalOrder()));
        }
        return autoscalers;
    }

    private static Map<String, Integer> adoptable(
            MemberSnapshot snapshot, FederationUid federation) {
        TreeMap<String, Integer> replicas = new TreeMap<>();
        Map<String, Integer> orphans = new HashMap<>();
        snapshot.objects().keySet().stream()
                .filter(MemberFactsReader::isAdoptable)
                .flatMap(type -> snapshot.all(type).stream())
                .filter(object -> isAdoptable(object, federation))
                .forEach(object ->
                        OrphanedPods.formerOwner(object)
                                .ifPresentOrElse(
                                        owner ->
                                                orphans.merge(
                                                        owner,
                                                        replicasOf(object),
                                                        IntMath::saturatedAdd),
                                        () ->
                                                replicas.put(
                                                        WorkloadAdoption.id(
                                                                object.namespace(),
                                                                object.kind(),
                                                                object.name()),
                                                        replicasOf(object))));
        orphans.forEach(replicas::putIfAbsent);
        while (replicas.size() > MAX_ADOPTABLE) {
            replicas.pollLastEntry();
        }
        return replicas;
    }

    private static boolean isAdoptable(ResourceType type) {
        return DesiredObject.isWorkload(type) || type.equals(ResourceType.CRON_JOBS);
    }

    static boolean isAdoptable(Document object, FederationUid federation) {
        return (ManagedMetadata.isAdoptable(object, federation)
                        && !object.has("metadata", "ownerReferences"))
                || OrphanedPods.isOrphaning(object)
                || OrphanedPods.formerOwner(object).isPresent();
    }

    private static int replicasOf(Document object) {
        return object.at("spec", "replicas").asInt(1);
    }
}

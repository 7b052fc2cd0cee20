package dev.portolan.propagation.observe;

import com.google.common.collect.TreeMultiset;
import com.google.common.primitives.Ints;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.OrphanedPods;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.propagation.apply.DesiredObject;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The workloads in a member that this federation could take over: those that another federation
 * applied, that the member offers with an annotation or a label, or that have left {@link
 * OrphanedPods}. Not thread-safe.
 */
final class AdoptableIndex {
    private final FederationUid federation;
    private final WorkloadRules rules;
    private final Map<String, Integer> workloads = new HashMap<>();
    private final Map<ResourceKey, Document> strays = new HashMap<>();
    private final Map<String, Long> orphans = new HashMap<>();
    private final Map<String, TreeMultiset<Integer>> ordinals = new HashMap<>();
    private PersistentMap<String, Integer> replicas = PersistentMap.empty();

    AdoptableIndex(FederationUid federation, WorkloadRules rules) {
        this.rules = rules;
        this.federation = federation;
    }

    /**
     * Returns the replica count by {@link WorkloadAdoption#id}, and the entries of {@link
     * WorkloadAdoption#firstOrdinalKey}. The result is immutable.
     */
    Map<String, Integer> replicas() {
        return replicas;
    }

    /** Follows a change of an object of any type. */
    void onChanged(ResourceType type, Optional<Document> before, Optional<Document> after) {
        if (runsPods(type)) {
            before.filter(this::isAdoptable).ifPresent(object -> count(type, object, -1));
            after.filter(this::isAdoptable).ifPresent(object -> count(type, object, 1));
        }
    }

    /**
     * Follows a copy of this federation that a restored store does not place; empty once it is no
     * such copy.
     */
    void onStrayChanged(ResourceKey key, Optional<Document> copy) {
        Optional.ofNullable(strays.remove(key)).ifPresent(before -> count(key.type(), before, -1));
        copy.filter(found -> runsPods(key.type()) && !isAdoptable(found))
                .ifPresent(found -> {
                    strays.put(key, found);
                    count(key.type(), found, 1);
                });
    }

    boolean isStray(ResourceKey key) {
        return strays.containsKey(key);
    }

    private boolean runsPods(ResourceType type) {
        return DesiredObject.isWorkload(type)
                || type.equals(ResourceType.CRON_JOBS)
                || rules.interpreter(type).isPresent();
    }

    boolean isAdoptable(Document object) {
        boolean isOffered =
                ManagedMetadata.isAdoptable(object, federation)
                        || (rules.adoption().selects(object)
                                && !ManagedMetadata.isManagedBy(object, federation));
        return (isOffered && !object.has("metadata", "ownerReferences"))
                || OrphanedPods.isOrphaning(object)
                || OrphanedPods.formerOwner(object).isPresent();
    }

    private void count(ResourceType type, Document object, int sign) {
        int own =
                rules.interpreter(type)
                        .map(interpreter -> interpreter.replicas(object))
                        .orElseGet(() -> object.at("spec", "replicas"))
                        .asInt(1);
        Optional<String> formerOwner = OrphanedPods.formerOwner(object);
        String id =
                formerOwner.orElseGet(() ->
                        WorkloadAdoption.id(object.namespace(), object.kind(), object.name()));
        countOrdinal(id, StatefulSetOrdinals.start(object), sign);
        if (formerOwner.isPresent()) {
            orphans.merge(id, (long) sign * own, Long::sum);
            orphans.remove(id, 0L);
        } else {
            workloads.compute(id, (_, _) -> sign > 0 ? own : null);
        }
        replicas =
                replicas.updated(
                        id,
                        Optional.ofNullable(workloads.get(id))
                                .or(() ->
                                        Optional.ofNullable(orphans.get(id))
                                                .map(Ints::saturatedCast)));
    }

    private void countOrdinal(String id, int ordinal, int sign) {
        TreeMultiset<Integer> seen = ordinals.computeIfAbsent(id, _ -> TreeMultiset.create());
        seen.setCount(ordinal, seen.count(ordinal) + sign);
        if (seen.isEmpty()) {
            ordinals.remove(id);
        }
        replicas =
                replicas.updated(
                        WorkloadAdoption.firstOrdinalKey(id),
                        seen.stream().findFirst().filter(first -> first > 0));
    }
}

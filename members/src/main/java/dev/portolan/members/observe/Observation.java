package dev.portolan.members.observe;

import dev.portolan.members.ExportTerms;
import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.members.apply.ClaimRetention;
import dev.portolan.members.apply.Intents;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ServiceRef;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Derives the inventory, workload reports and service reports of a {@link MemberView} from a member cluster's objects. Pure.
 */
final class Observation {
    private Observation() {}

    /**
 * @param exports the federation-wide service exports
 * @param version the Kubernetes version from {@code /version}
 * @param readyLimit gives the maximum number of a workload's pods that a move may count as ready
 */
    record Input(
            ClusterName member,
            MemberSnapshot snapshot,
            Intents intents,
            Map<ServiceRef, ExportTerms> exports,
            Optional<Gateway> gateway,
            FederationUid federation,
            String version,
            Set<String> apis,
            ToIntFunction<List<Document>> readyLimit) {}

    /**
 * Returns the view updated from the snapshot.
 */
    static MemberView of(MemberView before, Input input) {
        MemberSnapshot snapshot = input.snapshot();
        Map<ResourceKey, Document> carried = snapshot.carried(input.federation());
        Inventory.Verdict inventory =
                StockTaking.of(
                        snapshot,
                        input.version(),
                        input.apis(),
                        root ->
                                isPlaced(input.intents(), carried, snapshot, root)
                                        || isAdoptable(input, root));
        Set<Namespace> namespaces = new HashSet<>();
        snapshot.all(ResourceType.NAMESPACES).stream()
                .filter(namespace -> !namespace.has("metadata", "deletionTimestamp"))
                .forEach(namespace -> namespaces.add(Namespace.of(namespace.name())));
        return before.withObservation(
                        inventory,
                        namespaces,
                        withPodFindings(
                                workloads(snapshot, carried, input.intents()), carried, input),
                        carried,
                        ServiceReports.of(
                                input.member(),
                                snapshot,
                                input.exports(),
                                input.gateway(),
                                input.federation()))
                .withFacts(MemberFactsReader.read(snapshot, input.federation()));
    }

    /**
 * Returns true for another federation's workload. Its pods do not count as foreign load, because the Placement that adopts them must be able to reserve their capacity.
 */
    private static boolean isAdoptable(Input input, ResourceKey root) {
        return input.snapshot()
                .find(root)
                .filter(workload -> Marks.isOfAnother(workload, input.federation()))
                .isPresent();
    }

    /**
 * Returns true if a Placement covers the workload, and its object in the member is either managed by this federation or already deleted.
 */
    private static boolean isPlaced(
            Intents intents,
            Map<ResourceKey, Document> carried,
            MemberSnapshot snapshot,
            ResourceKey root) {
        return intents.byKey().containsKey(root)
                && (carried.containsKey(root) || snapshot.find(root).isEmpty());
    }

    private static Map<ResourceKey, WorkloadReport> workloads(
            MemberSnapshot snapshot, Map<ResourceKey, Document> carried, Intents intents) {
        Map<ResourceKey, ResourceVector> used = new HashMap<>();
        Map<ResourceKey, Integer> running = new HashMap<>();
        Map<ResourceKey, WorkloadReport.Waiting> waiting = new HashMap<>();
        try {
            PodIndex pods = PodIndex.of(snapshot);
            for (PodIndex.PendingPod pod : pods.pending()) {
                waiting.merge(
                        pod.root(),
                        new WorkloadReport.Waiting(1, pod.since(), pod.why()),
                        WorkloadReport.Waiting::and);
            }
            for (PodIndex.RunningPod pod : pods.pods()) {
                used.merge(pod.root(), pod.requests(), ResourceVector::plus);
                running.merge(pod.root(), 1, Integer::sum);
            }
        } catch (IllegalArgumentException e) {
            used.clear(); // the same error quarantines the inventory; replica counts are unaffected
        }
        Map<ResourceKey, WorkloadReport> workloads = new HashMap<>();
        carried.forEach((key, live) ->
                workloads.put(
                        key,
                        WorkloadReport.of(
                                key,
                                live,
                                used.getOrDefault(key, ResourceVector.ZERO),
                                running.getOrDefault(key, 0),
                                Optional.ofNullable(waiting.get(key)))));
        // A stopped copy counts as deleted: only its last pods can delay a successor.
        carried.forEach((key, live) -> {
            if (ClaimRetention.isStopped(live)) {
                workloads.remove(key);
            }
        });
        running.forEach((root, pods) -> {
            if (!workloads.containsKey(root) && isPlaced(intents, carried, snapshot, root)) {
                workloads.put(
                        root,
                        WorkloadReport.ofPods(used.getOrDefault(root, ResourceVector.ZERO), pods));
            }
        });
        return workloads;
    }

    private static Map<ResourceKey, WorkloadReport> withPodFindings(
            Map<ResourceKey, WorkloadReport> reports,
            Map<ResourceKey, Document> carried,
            Input input) {
        Map<ResourceKey, List<Document>> podsByWorkload = PodIndex.byWorkload(input.snapshot());
        var refusals = new PodRefusals(input.snapshot().all(ResourceType.EVENTS));
        carried.forEach((key, live) -> {
            List<Document> pods = podsByWorkload.getOrDefault(key, List.of());
            reports.computeIfPresent(
                    key,
                    (_, report) ->
                            report.with(
                                    refusals.of(key.type(), live, pods),
                                    input.readyLimit().applyAsInt(pods)));
        });
        return reports;
    }
}

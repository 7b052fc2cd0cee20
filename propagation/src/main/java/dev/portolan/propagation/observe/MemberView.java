package dev.portolan.propagation.observe;

import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.members.informer.PodIdentity;
import dev.portolan.members.summary.MemberInventory;
import dev.portolan.members.summary.SummaryStatus;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.apply.ControlFinding;
import dev.portolan.propagation.apply.MemberFacts;
import dev.portolan.propagation.apply.PodEvidence;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The leader's current knowledge of one member cluster. The prober and the controllers of
 * observation and propagation each contribute a part. Immutable.
 *
 * @param inventory the latest valid inventory
 * @param quarantineReason the reason why the latest inventory was rejected; empty if it was valid
 * @param agentReport the agent's latest latency and reachability measurements
 * @param observed whether the member's objects have been read since this node became the leader
 * @param managedObjects the member's objects that this federation manages
 * @param localObjects its ServiceExports, ClusterProperties and NetworkPolicies, whoever wrote
 *     them, and the Namespaces that this federation has created
 * @param derivedObjects the objects that Portolan generates for it; empty until this leader has
 * @param problems the reason for each object whose write failed or is deferred
 * @param findings the writes that the propagation controls prevent
 * @param retainedNamespaces the reason why each deleted Namespace stays in the member
 * @param planned whether this leader has planned all objects of the member once
 * @param onCordonedNodes the workloads with a pod that a node drain has yet to evict
 * @param truncatedNamespaces the namespaces of which the caches have dropped objects
 * @param pods the pods of each workload that this federation manages
 * @param summary the verdict on the agent's summary
 * @param preliminary the other objects, while this leader lists the pods for the first time
 */
@RecordBuilder
public record MemberView(
        ClusterName member,
        MemberHealth health,
        Optional<MemberInventory> inventory,
        String quarantineReason,
        AgentReport agentReport,
        boolean observed,
        Set<Namespace> namespaces,
        Map<ResourceKey, WorkloadReport> workloads,
        Map<ResourceKey, Document> managedObjects,
        Map<ResourceKey, Document> localObjects,
        Optional<Map<ResourceKey, Document>> derivedObjects,
        Map<ServiceRef, MemberService> services,
        Map<ResourceKey, CopyProblem> problems,
        MemberFacts facts,
        Map<ResourceKey, ControlFinding> findings,
        Map<String, String> retainedNamespaces,
        boolean planned,
        Set<ResourceKey> onCordonedNodes,
        Set<Namespace> truncatedNamespaces,
        Map<ResourceKey, List<PodIdentity>> pods,
        SummaryStatus summary,
        Optional<Observation> preliminary)
        implements MemberViewBuilder.With {
    /** The types of which {@link #localObjects} has every object, whoever wrote it. */
    static final Set<ResourceType> LOCAL_TYPES =
            Set.of(
                    ResourceType.SERVICE_EXPORTS,
                    ResourceType.CLUSTER_PROPERTIES,
                    ResourceType.NETWORK_POLICIES);

    public MemberView {
        namespaces = PersistentSet.copyOf(namespaces);
        workloads = PersistentMap.copyOf(workloads);
        managedObjects = PersistentMap.copyOf(managedObjects);
        localObjects = PersistentMap.copyOf(localObjects);
        derivedObjects = derivedObjects.map(PersistentMap::copyOf);
        services = PersistentMap.copyOf(services);
        problems = PersistentMap.copyOf(problems);
        findings = PersistentMap.copyOf(findings);
        retainedNamespaces = PersistentMap.copyOf(retainedNamespaces);
        onCordonedNodes = PersistentSet.copyOf(onCordonedNodes);
        truncatedNamespaces = ImmutableCopy.of(truncatedNamespaces);
        pods = PersistentMap.copyOf(pods);
    }

    /**
     * Returns true for a copy without a report: one that the member was not given, or that is
     * stopped for good.
     */
    public boolean showsUnaccountedCopy(ResourceKey key) {
        return managedObjects.containsKey(key) && !workloads.containsKey(key);
    }

    /** The part of a view that comes from the member's objects. */
    @RecordBuilder
    public record Observation(
            MemberInventory.Validation inventory,
            Set<Namespace> namespaces,
            Map<ResourceKey, WorkloadReport> workloads,
            Map<ResourceKey, Document> managedObjects,
            Map<ResourceKey, Document> localObjects,
            Map<ServiceRef, MemberService> services,
            MemberFacts facts,
            Set<ResourceKey> onCordonedNodes,
            Map<ResourceKey, List<PodIdentity>> pods)
            implements MemberViewObservationBuilder.With {}

    static MemberView unknown(ClusterName member) {
        return new MemberView(
                member,
                MemberHealth.UNKNOWN,
                Optional.empty(),
                "",
                AgentReport.EMPTY,
                false,
                Set.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Optional.empty(),
                Map.of(),
                Map.of(),
                MemberFacts.NONE,
                Map.of(),
                Map.of(),
                false,
                Set.of(),
                Set.of(),
                Map.of(),
                SummaryStatus.UNKNOWN,
                Optional.empty());
    }

    /** No run counts as stuck in a namespace whose truncated list may hide a running pod. */
    public PodEvidence evidenceOf(ResourceKey workload) {
        WorkloadReport report = workloads.get(workload);
        PodEvidence evidence = report == null ? PodEvidence.NONE : report.evidence();
        return truncatedNamespaces.contains(workload.namespace())
                ? new PodEvidence(evidence.hasOldPod(), /* isRunStuck= */ false)
                : evidence;
    }

    /**
     * Returns the view with the {@link #preliminary} objects in their places. If there are any, it
     * shows no pod and no derived object, and is not {@link #observed}.
     */
    public MemberView includingPreliminary() {
        return preliminary
                .map(objects ->
                        withObservation(objects)
                                .with()
                                .observed(false)
                                .preliminary(preliminary)
                                .derivedObjects(Optional.of(Map.of()))
                                .build())
                .orElse(this);
    }

    public boolean isReady() {
        return health.ready().orElse(false);
    }

    /** Returns the replicas of a workload's copy if an autoscaler in the member sets them. */
    public Optional<Integer> autoscaledReplicas(ResourceKey workload) {
        return Optional.ofNullable(workloads.get(workload))
                .filter(_ -> facts.autoscalers().containsKey(workload))
                .map(WorkloadReport::desired);
    }

    /** Returns the view with the outcome of one object's plan. */
    public MemberView withOutcome(
            ResourceKey key, Optional<CopyProblem> problem, Optional<ControlFinding> finding) {
        if (problem.equals(Optional.ofNullable(problems.get(key)))
                && finding.equals(Optional.ofNullable(findings.get(key)))) {
            return this;
        }
        return with().problems(PersistentMap.copyOf(problems).updated(key, problem))
                .findings(PersistentMap.copyOf(findings).updated(key, finding))
                .build();
    }

    public MemberView asPlanned() {
        return withPlanned(true);
    }

    public MemberView withDerivedObjects(Map<ResourceKey, Document> objects) {
        return withDerivedObjects(Optional.of(objects));
    }

    MemberView withObservation(Observation observation) {
        var next =
                with().observed(true)
                        .preliminary(Optional.empty())
                        .namespaces(observation.namespaces())
                        .workloads(observation.workloads())
                        .managedObjects(observation.managedObjects())
                        .localObjects(observation.localObjects())
                        .services(observation.services())
                        .onCordonedNodes(observation.onCordonedNodes())
                        .pods(observation.pods())
                        .facts(observation.facts());
        return switch (observation.inventory()) {
            case MemberInventory.Valid(MemberInventory valid) ->
                    next.inventory(Optional.of(valid)).quarantineReason("").build();
            case MemberInventory.Quarantined(String reason) ->
                    next.quarantineReason(reason).build();
        };
    }
}

package dev.portolan.propagation.observe;

import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.apply.ControlFinding;
import dev.portolan.propagation.apply.MemberFacts;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The leader's current knowledge of one member cluster. The prober and the controllers of
 * observation and propagation each contribute a part. Immutable.
 *
 * @param inventory the latest valid inventory
 * @param quarantineReason the reason why the latest inventory was rejected; empty if it was valid
 * @param agentReport the agent's latest latency and reachability measurements
 * @param observed whether the member's objects have been read since this node became the leader
 * @param managedObjects the member's objects that this federation manages
 * @param localObjects its ServiceExports and ClusterProperties, whoever wrote them
 * @param derivedObjects the objects that Portolan generates for it; empty until this leader has
 * @param problems the reason for each object whose write failed or is deferred
 * @param findings the writes that the propagation controls prevent
 * @param planned whether this leader has planned all objects of the member once
 */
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
        Map<ResourceKey, String> problems,
        MemberFacts facts,
        Map<ResourceKey, ControlFinding> findings,
        boolean planned) {
    public MemberView {
        namespaces = PersistentSet.copyOf(namespaces);
        workloads = PersistentMap.copyOf(workloads);
        managedObjects = PersistentMap.copyOf(managedObjects);
        localObjects = PersistentMap.copyOf(localObjects);
        derivedObjects = derivedObjects.map(PersistentMap::copyOf);
        services = PersistentMap.copyOf(services);
        problems = PersistentMap.copyOf(problems);
        findings = PersistentMap.copyOf(findings);
    }

    /** The part of a view that comes from the member's objects. */
    record Observation(
            MemberInventory.Validation inventory,
            Set<Namespace> namespaces,
            Map<ResourceKey, WorkloadReport> workloads,
            Map<ResourceKey, Document> managedObjects,
            Map<ResourceKey, Document> localObjects,
            Map<ServiceRef, MemberService> services,
            MemberFacts facts) {}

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
                false);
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

    MemberView withHealth(MemberHealth newHealth) {
        return with(builder -> builder.health = newHealth);
    }

    MemberView withAgentReport(AgentReport newReport) {
        return with(builder -> builder.agentReport = newReport);
    }

    /** Returns the view with the outcome of one object's plan. */
    public MemberView withOutcome(
            ResourceKey key, Optional<String> problem, Optional<ControlFinding> finding) {
        return with(builder -> {
            builder.problems = PersistentMap.copyOf(problems).updated(key, problem);
            builder.findings = PersistentMap.copyOf(findings).updated(key, finding);
        });
    }

    public MemberView asPlanned() {
        return with(builder -> builder.planned = true);
    }

    public MemberView withDerivedObjects(Map<ResourceKey, Document> objects) {
        return with(builder -> builder.derivedObjects = Optional.of(objects));
    }

    MemberView withObservation(Observation observation) {
        return with(builder -> {
            if (observation.inventory() instanceof MemberInventory.Valid(MemberInventory valid)) {
                builder.inventory = Optional.of(valid);
            }
            builder.quarantineReason =
                    observation.inventory() instanceof MemberInventory.Quarantined(String reason)
                            ? reason
                            : "";
            builder.observed = true;
            builder.namespaces = observation.namespaces();
            builder.workloads = observation.workloads();
            builder.managedObjects = observation.managedObjects();
            builder.localObjects = observation.localObjects();
            builder.services = observation.services();
            builder.facts = observation.facts();
        });
    }

    private MemberView with(Consumer<Builder> change) {
        var builder = new Builder();
        change.accept(builder);
        return new MemberView(
                member,
                builder.health,
                builder.inventory,
                builder.quarantineReason,
                builder.agentReport,
                builder.observed,
                builder.namespaces,
                builder.workloads,
                builder.managedObjects,
                builder.localObjects,
                builder.derivedObjects,
                builder.services,
                builder.problems,
                builder.facts,
                builder.findings,
                builder.planned);
    }

    /** A mutable copy of this view. */
    private final class Builder {
        MemberHealth health = health();
        Optional<MemberInventory> inventory = inventory();
        String quarantineReason = quarantineReason();
        AgentReport agentReport = agentReport();
        boolean observed = observed();
        Set<Namespace> namespaces = namespaces();
        Map<ResourceKey, WorkloadReport> workloads = workloads();
        Map<ResourceKey, Document> managedObjects = managedObjects();
        Map<ServiceRef, MemberService> services = services();
        Map<ResourceKey, String> problems = problems();
        MemberFacts facts = facts();
        Map<ResourceKey, ControlFinding> findings = findings();
        Map<ResourceKey, Document> localObjects = localObjects();
        Optional<Map<ResourceKey, Document>> derivedObjects = derivedObjects();
        boolean planned = planned();
    }
}

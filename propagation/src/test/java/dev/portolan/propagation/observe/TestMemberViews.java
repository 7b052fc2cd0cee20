package dev.portolan.propagation.observe;

import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.members.health.AgentHealth;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.members.summary.MemberInventory;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.apply.MemberFacts;
import dev.portolan.propagation.apply.PodEvidence;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Factories of {@link MemberView}s for tests. */
public final class TestMemberViews {
    private TestMemberViews() {}

    /** Returns a Ready member without objects or inventory. */
    public static MemberView ready(ClusterName member) {
        return observed(member, Map.of(), Map.of());
    }

    /** Returns a Ready member that runs a workload with all replicas ready. */
    public static MemberView running(ClusterName member, ResourceKey workload, int replicas) {
        var report =
                new WorkloadReport(
                        Optional.of(new Revision(5)),
                        "digest",
                        true,
                        replicas,
                        replicas,
                        replicas,
                        replicas,
                        replicas,
                        ResourceVector.ofPod(new Millicores(100), Bytes.ZERO).times(replicas),
                        replicas,
                        Optional.empty(),
                        Optional.empty(),
                        replicas,
                        true,
                        "",
                        ContainerTrouble.NONE,
                        0,
                        PodEvidence.NONE,
                        Optional.empty(),
                        Optional.empty());
        return observed(member, Map.of(workload, report), Map.of());
    }

    /** Returns a Ready member that has the given propagated object. */
    public static MemberView withObject(ClusterName member, ResourceKey key, Document copy) {
        var report = WorkloadReport.of(key, copy, ResourceVector.ZERO, 0, Optional.empty());
        return observe(
                withSyncedType(member, key),
                Set.of(),
                Map.of(key, report),
                Map.of(key, copy),
                Map.of());
    }

    /** Returns a Ready member that has the given propagated objects. */
    public static MemberView withObjects(ClusterName member, Map<ResourceKey, Document> copies) {
        Map<ResourceKey, WorkloadReport> reports = new HashMap<>();
        copies.forEach((key, copy) ->
                reports.put(
                        key,
                        WorkloadReport.of(key, copy, ResourceVector.ZERO, 0, Optional.empty())));
        return observe(ready(member), Set.of(), reports, copies, Map.of());
    }

    /** Returns the view with a pod that blocks the update of a workload. */
    public static MemberView withBlockingPod(
            MemberView view, ResourceKey workload, BlockingPod pod) {
        WorkloadReport report =
                view.workloads()
                        .get(workload)
                        .withPodFindings(
                                Optional.empty(), 0, new ContainerTrouble(0, "", List.of(pod)));
        return observe(view, Set.of(), Map.of(workload, report), view.managedObjects(), Map.of());
    }

    /** Returns a Ready member whose informer cache for the key's type is synced and empty. */
    public static MemberView withSyncedType(ClusterName member, ResourceKey key) {
        return withFacts(
                ready(member),
                new MemberFacts(
                        Set.of(key.type()),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        Set.of()));
    }

    /** Returns a Ready member that refuses all pods of a workload beyond {@code accepted}. */
    public static MemberView refusing(
            ClusterName member, ResourceKey workload, int accepted, String message) {
        WorkloadReport report =
                WorkloadReport.ofOrphanedPods(ResourceVector.ZERO, accepted)
                        .withPodFindings(
                                Optional.of(new WorkloadReport.Refused(accepted, true, message)),
                                0,
                                ContainerTrouble.NONE);
        return observed(member, Map.of(workload, report), Map.of());
    }

    /** Returns a Ready member that has the given service. */
    public static MemberView withService(ClusterName member, MemberService service) {
        ServiceRef ref = new ServiceRef(service.namespace(), service.spec().service());
        return observed(member, Map.of(), Map.of(ref, service));
    }

    public static MemberView withAgentReport(MemberView view, AgentReport report) {
        return view.withAgentReport(report);
    }

    public static MemberView withFacts(MemberView view, MemberFacts facts) {
        return view.withObservation(
                new MemberView.Observation(
                        new MemberInventory.Quarantined(""),
                        view.namespaces(),
                        view.workloads(),
                        view.managedObjects(),
                        view.localObjects(),
                        view.services(),
                        facts,
                        Set.of(),
                        Map.of()));
    }

    /** Returns the view as not Ready with the reason {@code Unreachable}. */
    public static MemberView unreachable(MemberView view) {
        return notReady(view, "Unreachable", "no answer for 30 s");
    }

    /** Returns the view after a probe with the given result. */
    public static MemberView probed(MemberView view, boolean ready, ProbeLiveness liveness) {
        return view.withHealth(
                MemberHealth.of(ready, "Probed", "probed", liveness)
                        .withAgent(view.health().agent()));
    }

    /** Returns the view with the given reason for {@code AgentReady}. */
    public static MemberView withAgent(MemberView view, AgentHealth.Reason reason) {
        return view.withHealth(view.health().withAgent(new AgentHealth(reason, Optional.empty())));
    }

    public static MemberView notReady(MemberView view, String reason, String message) {
        return view.withHealth(MemberHealth.of(false, reason, message, ProbeLiveness.NONE));
    }

    /** Returns the view with a failed or deferred write of the given object. */
    public static MemberView withProblem(MemberView view, ResourceKey key, String message) {
        return view.withOutcome(
                key,
                Optional.of(new CopyProblem(CopyProblem.Reason.WriteFailed, message)),
                Optional.empty());
    }

    private static MemberView observed(
            ClusterName member,
            Map<ResourceKey, WorkloadReport> workloads,
            Map<ServiceRef, MemberService> services) {
        var health =
                MemberHealth.of(true, "MemberAnswers", "answers", ProbeLiveness.ANSWERING)
                        .withAgent(
                                new AgentHealth(
                                        AgentHealth.Reason.HeartbeatFresh, Optional.empty()));
        return observe(
                MemberView.unknown(member).withHealth(health),
                Set.of(Namespace.of("shop")),
                workloads,
                Map.of(),
                services);
    }

    private static MemberView observe(
            MemberView view,
            Set<Namespace> namespaces,
            Map<ResourceKey, WorkloadReport> workloads,
            Map<ResourceKey, Document> copies,
            Map<ServiceRef, MemberService> services) {
        return view.withObservation(
                new MemberView.Observation(
                        new MemberInventory.Quarantined(""),
                        namespaces,
                        workloads,
                        copies,
                        Map.of(),
                        services,
                        view.facts(),
                        Set.of(),
                        Map.of()));
    }
}

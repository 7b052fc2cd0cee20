package dev.portolan.members.observe;

import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.apply.MemberFacts;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The leader's current knowledge of one member cluster. The probe, observe and apply loops each contribute a part. Immutable.
 * @param inventory the latest valid inventory
 * @param quarantined the reason why the latest inventory was rejected; empty if it was valid
 * @param report the agent's latest latency and reachability measurements
 * @param observed whether the member's objects have been read since this node became the leader
 * @param carried the member's objects that this federation manages
 * @param problems the reason for each object whose write failed or is deferred
 */
public record MemberView(
        ClusterName member,
        Health health,
        Optional<Inventory> inventory,
        String quarantined,
        AgentReport report,
        boolean observed,
        Set<Namespace> namespaces,
        Map<ResourceKey, WorkloadReport> workloads,
        Map<ResourceKey, Document> carried,
        Map<ServiceRef, MemberService> services,
        Map<ResourceKey, String> problems,
        MemberFacts facts) {

    public MemberView {
        namespaces = Set.copyOf(namespaces);
        workloads = ImmutableCopy.of(workloads);
        carried = ImmutableCopy.of(carried);
        services = ImmutableCopy.of(services);
        problems = ImmutableCopy.of(problems);
    }

    /**
     * The result of probing the member.
     *
     * @param ready empty until this leader has decided; the stored condition holds until then
     * @param justReturned true for a moment after the member has become Ready again
     */
    public record Health(
            Optional<Boolean> ready,
            String reason,
            String message,
            Contact contact,
            boolean justReturned,
            AgentHealth agent) {
        static final Health UNKNOWN =
                new Health(
                        Optional.empty(),
                        "NotYetSeen",
                        "the member has not been probed yet",
                        Contact.NOT_PROBED,
                        false,
                        AgentHealth.UNKNOWN);

        static Health of(boolean ready, String reason, String message, Contact contact) {
            return new Health(
                    Optional.of(ready), reason, message, contact, false, AgentHealth.UNKNOWN);
        }

        /**
 * Returns true if objects may be applied and deleted. Writes pause briefly after a recovery, so that replicas that the scheduler is about to reassign to the member are not deleted.
 */
        public boolean acceptsWrites() {
            return ready.orElse(false) && !justReturned;
        }

        Health withAgent(AgentHealth newAgent) {
            return new Health(ready, reason, message, contact, justReturned, newAgent);
        }
    }

    static MemberView unknown(ClusterName member) {
        return new MemberView(
                member,
                Health.UNKNOWN,
                Optional.empty(),
                "",
                AgentReport.NOTHING,
                false,
                Set.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                MemberFacts.NONE);
    }

    public boolean isReady() {
        return health.ready().orElse(false);
    }

    /** Returns the replicas of a workload's copy if an autoscaler in the member sets them. */
    public Optional<Integer> autoscaledReplicas(ResourceKey workload) {
        return Optional.ofNullable(workloads.get(workload))
                .filter(_ -> facts.autoscalers().containsKey(workload))
                .map(WorkloadReport::wanted);
    }

    MemberView withHealth(Health newHealth) {
        return with(next -> next.health = newHealth);
    }

    MemberView withReport(AgentReport newReport) {
        return with(next -> next.report = newReport);
    }

    MemberView withProblems(Map<ResourceKey, String> newProblems) {
        return with(next -> next.problems = newProblems);
    }

    MemberView withFacts(MemberFacts newFacts) {
        return with(next -> next.facts = newFacts);
    }

    MemberView withObservation(
            Inventory.Verdict verdict,
            Set<Namespace> newNamespaces,
            Map<ResourceKey, WorkloadReport> newWorkloads,
            Map<ResourceKey, Document> newCarried,
            Map<ServiceRef, MemberService> newServices) {
        return with(next -> {
            if (verdict instanceof Inventory.Trusted(Inventory trusted)) {
                next.inventory = Optional.of(trusted);
            }
            next.quarantined =
                    verdict instanceof Inventory.Quarantined(String reason) ? reason : "";
            next.observed = true;
            next.namespaces = newNamespaces;
            next.workloads = newWorkloads;
            next.carried = newCarried;
            next.services = newServices;
        });
    }

    private MemberView with(Consumer<Draft> change) {
        var next = new Draft();
        change.accept(next);
        return new MemberView(
                member,
                next.health,
                next.inventory,
                next.quarantined,
                next.report,
                next.observed,
                next.namespaces,
                next.workloads,
                next.carried,
                next.services,
                next.problems,
                next.facts);
    }

    /** A mutable copy of this view. */
    private final class Draft {
        Health health = health();
        Optional<Inventory> inventory = inventory();
        String quarantined = quarantined();
        AgentReport report = report();
        boolean observed = observed();
        Set<Namespace> namespaces = namespaces();
        Map<ResourceKey, WorkloadReport> workloads = workloads();
        Map<ResourceKey, Document> carried = carried();
        Map<ServiceRef, MemberService> services = services();
        Map<ResourceKey, String> problems = problems();
        MemberFacts facts = facts();
    }
}

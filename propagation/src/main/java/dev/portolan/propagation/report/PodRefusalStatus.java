package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Comparators;
import com.google.common.hash.Hashing;

import dev.portolan.members.summary.MemberInventory;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomRun;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.model.workload.PodTemplatePaths;
import dev.portolan.model.workload.PodTraits;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.apply.RollingUpdate;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.WorkloadReport;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Computes {@code Placement.status.clusters[].refusal}, which tells the scheduler that a member
 * does not create a workload's pods, or finds no node for them. Pods that no other member could run
 * are ignored. Pure.
 *
 * @param share the replicas that the placement assigns to the member
 * @param unhealthySince the time since which the workload has lacked ready replicas
 */
record PodRefusalStatus(
        DesiredObject desired,
        MemberCluster member,
        MemberView view,
        int share,
        Instant unhealthySince,
        Instant now) {
    /** The grace period if the summary agrees that no node has room. */
    private static final Duration WHEN_FULL = Duration.ofSeconds(3);

    /** The longest wait for a nominated node, a claim, terminating pods or a node autoscaler. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(5);

    /** The pod that the member gets, after overrides and admission. */
    private record Pod(JsonNode template, ResourceVector request, NodeConstraints constraints) {
        String digest() {
            return digestOf(template.toString() + request);
        }

        boolean mounts(String source) {
            return template.at("/spec/volumes")
                    .valueStream()
                    .anyMatch(volume -> volume.has(source));
        }

        int nodesWithRoom(MemberNodes nodes) {
            return constraints.nodesWithRoom(request, nodes);
        }
    }

    Optional<PodRefusal> next(Optional<PodRefusal> stored) {
        if (desired.key().type().equals(ResourceType.CRON_JOBS) && !desired.limits().isDivided()) {
            return Optional.empty();
        }
        Optional<WorkloadReport> report = Optional.ofNullable(view.workloads().get(desired.key()));
        try {
            return report.flatMap(WorkloadReport::refused)
                    .or(this::ofBarePod)
                    .filter(WorkloadReport.Refused::movable)
                    .map(refused ->
                            ongoing(
                                    stored,
                                    refused.accepted(),
                                    refused.message(),
                                    PodRefusal.GRACE_PERIOD))
                    .or(() -> report.flatMap(found -> ofUnschedulable(found, stored)))
                    .or(() ->
                            stored.map(past -> untilTheUpdateEnds(past, report))
                                    .filter(past -> !isOutrun(past, report))
                                    .flatMap(this::remember));
        } catch (OverrideFailure | DocumentException _) {
            return stored; // Propagation reports a template that cannot be read.
        }
    }

    /**
     * Portolan creates a bare Pod itself, so it is the one that admission answers. A truncated list
     * may hide a Pod that runs.
     */
    private Optional<WorkloadReport.Refused> ofBarePod() {
        return Optional.of(desired.key())
                .filter(key ->
                        key.type().equals(ResourceType.PODS) && !view.workloads().containsKey(key))
                .filter(key -> !view.truncatedNamespaces().contains(key.namespace()))
                .map(view.problems()::get)
                .filter(problem ->
                        problem.reason() == CopyProblem.Reason.Refused
                                || problem.reason() == CopyProblem.Reason.Invalid)
                .map(problem -> new WorkloadReport.Refused(0, true, problem.message()));
    }

    private Optional<PodRefusal> ofUnschedulable(
            WorkloadReport report, Optional<PodRefusal> stored) {
        return report.unschedulable()
                .flatMap(pods -> accepted(report, pods).map(count -> waiting(stored, count, pods)));
    }

    /** Returns the replicas that the member can run; empty if moving the others does not help. */
    private Optional<Integer> accepted(
            WorkloadReport report, WorkloadReport.UnschedulablePods pods) {
        ResourceType type = desired.key().type();
        if (!desired.isScalable()) {
            Document copy = view.managedObjects().getOrDefault(desired.key(), Document.empty());
            boolean hasStarted =
                    report.running() > 0
                            || report.ready() > 0
                            || CustomRun.of(desired.template().content())
                                    .startedIn()
                                    .contains(member.name())
                            || !copy.text("status", "failedIndexes").isEmpty();
            return Optional.of(0)
                    .filter(_ ->
                            !hasStarted
                                    && (desired.isWorkload() || type.equals(ResourceType.CRON_JOBS))
                                    && !type.equals(ResourceType.DAEMON_SETS));
        }
        // A replica of a custom kind may have several pods.
        int accepted =
                desired.custom().isPresent()
                        ? Math.max(report.ready(), report.desired() - pods.pods())
                        : pods.others();
        if (accepted < report.desired()) {
            return Optional.of(accepted);
        }
        // An update that may stop no pod needs one replica to make way, unless one is about to
        // stop.
        boolean isStuck =
                desired.updatesAsAWhole()
                        && !desired.hasSingleWriter()
                        && report.desired() > 0
                        && report.ready() == pods.others()
                        && pods.others() == report.desired()
                        && RollingUpdate.needsSpareRoom(type, desired.template().content());
        return Optional.of(report.desired() - 1).filter(_ -> isStuck);
    }

    /** A pod with volumes waits longer, but soon stops holding capacity. */
    private PodRefusal waiting(
            Optional<PodRefusal> stored, int accepted, WorkloadReport.UnschedulablePods pods) {
        Pod pod = pod();
        // A nomination can outlast its victims by minutes.
        boolean hasVictims =
                view.inventory().map(inventory -> !inventory.releases().isEmpty()).orElse(true);
        if ((pods.isNominated() && hasVictims) || expectsRoom(pod)) {
            return ongoing(stored, accepted, pods.message(), MAX_WAIT);
        }
        boolean isFull = !pods.isNominated() && pod.nodesWithRoom(nodes()) == 0;
        if (desired.hasSingleWriter()
                || pod.mounts("persistentVolumeClaim")
                || (pod.mounts("ephemeral") && !isFull)) {
            PodRefusal refusal = ongoing(stored, accepted, pods.message(), MAX_WAIT);
            return refusal.withStalled(
                    !now.isBefore(refusal.since().plus(PodRefusal.GRACE_PERIOD)));
        }
        return ongoing(
                stored, accepted, pods.message(), isFull ? WHEN_FULL : PodRefusal.GRACE_PERIOD);
    }

    private boolean expectsRoom(Pod pod) {
        boolean mayGrow =
                pod.nodesWithRoom(MemberNodes.atMaximum(member))
                        > pod.nodesWithRoom(MemberNodes.existing(member));
        return mayGrow
                || view.inventory().stream()
                        .flatMap(inventory -> inventory.releases().stream())
                        .anyMatch(node ->
                                node.owners().contains(desired.key())
                                        || (node.afterwards().covers(pod.request())
                                                && !node.free().covers(pod.request())));
    }

    /**
     * A lower count is a new refusal. The end of a longer wait leaves the member's scheduler a full
     * grace period.
     */
    private PodRefusal ongoing(
            Optional<PodRefusal> stored, int accepted, String message, Duration grace) {
        Pod pod = pod();
        PodRefusal refusal =
                stored.filter(last ->
                                last.retryAt().isEmpty()
                                        && last.accepted() <= accepted
                                        && last.podDigest().equals(pod.digest()))
                        .orElseGet(() ->
                                new PodRefusal(
                                        accepted,
                                        message,
                                        now,
                                        now.plus(grace),
                                        pod.digest(),
                                        pod.nodesWithRoom(nodes()),
                                        /* stalled= */ false,
                                        "",
                                        Optional.empty()));
        Instant movesAt =
                now.isBefore(refusal.movesAt())
                        ? Comparators.max(
                                refusal.since().plus(grace),
                                Comparators.min(refusal.movesAt(), now.plus(grace)))
                        : refusal.movesAt();
        return refusal.with()
                .accepted(accepted)
                .message(MessageText.abbreviate(message))
                .movesAt(movesAt)
                .stalled(false)
                .build();
    }

    /**
     * The extra pod of an update still looks stuck for a moment after a replica has made way. Once
     * it starts, a full member keeps its share, but needs that room for the next extra pod. Room
     * that the pod has yet to take is no spare room.
     */
    private PodRefusal untilTheUpdateEnds(PodRefusal past, Optional<WorkloadReport> report) {
        return past.retryAt().isEmpty()
                        && share == past.accepted() + 1
                        && updateNeedsTheRoom()
                        && (pod().nodesWithRoom(nodes()) == 0
                                || report.flatMap(WorkloadReport::unschedulable).isPresent())
                ? past.with().accepted(share).movesAt(now).nodes(0).build()
                : past;
    }

    /**
     * Returns true if the member has more replicas than it had accepted. The ready pods of an
     * update that needs spare room do not show that, because they were all ready at the refusal.
     */
    private boolean isOutrun(PodRefusal past, Optional<WorkloadReport> report) {
        return share > past.accepted()
                || (report.map(WorkloadReport::ready).orElse(0) > past.accepted()
                        && !updateNeedsTheRoom());
    }

    /**
     * Keeps a refusal whose replicas have left, so that they do not return without a cause. A
     * duplicated or stateful workload has no other way back, so there it expires.
     */
    private Optional<PodRefusal> remember(PodRefusal past) {
        Pod pod = pod();

        boolean expires = !desired.limits().isDivided() || desired.hasSingleWriter();
        boolean holds =
                !now.isBefore(past.movesAt())
                        && past.podDigest().equals(pod.digest())
                        && (pod.nodesWithRoom(nodes()) <= past.nodes() || updateNeedsTheRoom())
                        && !(expires
                                && past.mayRetry(now)
                                && !now.isBefore(past.movesAt().plus(PodRefusal.RETRY_DELAY)));
        return holds ? Optional.of(withRetry(past)) : Optional.empty();
    }

    private boolean updateNeedsTheRoom() {
        Document copy = view.managedObjects().get(desired.key());
        return copy != null
                && desired.updatesAsAWhole()
                && RollingUpdate.needsSpareRoom(desired.key().type(), desired.template().content())
                && RollingUpdate.mayHaveOldPods(
                        desired.key().type(), copy, view.evidenceOf(desired.key()));
    }

    /**
     * Any pod that comes or goes may settle a conflict, an affinity or a quota. In a busy member
     * that happens all the time, so the delay grows with the workload's wait.
     */
    private PodRefusal withRetry(PodRefusal past) {
        String digest = digestOf(nodes().shapes().toString());
        if (past.retryAt().isEmpty()) {
            return past.with()
                    .stalled(false)
                    .nodeDigest(digest)
                    .retryAt(Optional.of(now.plus(PodRefusal.RETRY_DELAY)))
                    .build();
        }
        Instant earliest =
                past.movesAt()
                        .plus(
                                Duration.between(
                                                Comparators.min(unhealthySince, past.since()),
                                                past.since())
                                        .dividedBy(4));
        return digest.equals(past.nodeDigest())
                ? past
                : past.withRetryAt(past.retryAt().map(time -> Comparators.min(time, earliest)));
    }

    private static String digestOf(String text) {
        return Hashing.farmHashFingerprint64().hashUnencodedChars(text).toString();
    }

    private MemberNodes nodes() {
        return view.inventory()
                .map(MemberInventory::nodes)
                .orElseGet(() -> MemberNodes.existing(member));
    }

    private Pod pod() {
        Document content = desired.in(member.name()).overriddenFor(member).template().content();
        JsonNode template =
                desired.interpreter()
                        .map(custom -> custom.podTemplate(content))
                        .orElseGet(() -> PodTemplatePaths.templateOf(content));
        JsonNode spec = template.path("spec");
        ResourceVector request =
                desired.interpreter()
                        .map(custom -> custom.request(content, spec))
                        .orElseGet(() -> PodRequest.of(spec));
        List<NodeConstraints.Part> parts =
                desired.interpreter().map(custom -> custom.parts(content)).orElse(List.of());
        var written =
                new MemberDemand(
                        share,
                        request,
                        NodeConstraints.of(spec).withParts(parts),
                        PodTraits.of(template.path("metadata"), spec),
                        List.of(),
                        List.of(),
                        /* setsOrdinals= */ false,
                        Optional.empty(),
                        Optional.empty());
        MemberDemand admitted =
                written.admittedBy(member.status().admission(), desired.key().namespace());
        return new Pod(template, admitted.request(), admitted.nodeConstraints());
    }
}

package dev.portolan.cli.release;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.model.workload.WorkloadRef;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects of a Helm release that have not arrived in their members, or are not ready there.
 *
 * @param helmStatus Helm's word for the outcome of the revision
 * @param objects the number of objects that were checked
 */
public record ReleaseStatus(int revision, String helmStatus, int objects, List<Problem> problems) {
    static final String NOT_CREATED = "not in the control cluster; run `helm upgrade`";
    static final String NOT_SELECTED = "no policy selects it; see `portolan policy suggest`";

    private static final int MAX_LISTED_NOT_CREATED = 3;

    public ReleaseStatus {
        problems = List.copyOf(problems);
    }

    /** One object, such as {@code Role kube-system/leader}, and the reasons why it is missing. */
    public record Problem(String object, List<String> reasons) {}

    /**
     * Reads the release's templates and their Placements. A hook counts if it exists or has failed.
     */
    public static ReleaseStatus read(
            ControlClient client, Namespace namespace, ReleaseRecord release) {
        return new ReleaseReader(client, namespace, release).read();
    }

    /**
     * Returns the reasons why a template has not arrived. The problems of an object that only
     * follows others appear with those.
     *
     * @param placements those of the template's namespace; all for a cluster-scoped one
     */
    static List<String> reasons(StoredObject template, List<Placement> placements) {
        ResourceKey key = template.key();
        if (!PlaceableObjects.canBePlaced(key) || !PlaceableObjects.isTemplate(template)) {
            return List.of();
        }
        if (JobOutcome.isFinished(template)) {
            return JobOutcome.of(template.content())
                    .filter(JobOutcome::failed)
                    .map(outcome -> "it has failed: " + outcome.message())
                    .stream()
                    .toList();
        }
        ResourceKey own = Placement.key(WorkloadRef.of(template));
        return placements.stream()
                .filter(placement -> placement.key().equals(own))
                .findFirst()
                .map(placement -> reasonsOf(template, placement))
                .orElseGet(() ->
                        key.type().equals(ResourceType.NAMESPACES)
                                        || key.type().equals(ResourceType.DNS_ENDPOINTS)
                                        || placements.stream()
                                                .anyMatch(placement -> brings(placement, template))
                                ? List.of()
                                : List.of(
                                        HelmMetadata.missingApproval(template.content())
                                                .orElse(NOT_SELECTED)));
    }

    private static boolean brings(Placement placement, StoredObject template) {
        Placement.Target placed = placement.spec().workload();
        return placement.spec().dependencies().stream()
                        .anyMatch(dependency ->
                                dependency.key(placement.namespace()).equals(template.key()))
                || CustomKind.defines(template.content(), placed.apiVersion(), placed.kind());
    }

    private static List<String> reasonsOf(StoredObject template, Placement placement) {
        Placement.Status status = placement.status();
        List<String> reasons = new ArrayList<>();
        failing(status, Placement.SCHEDULED).ifPresent(reasons::add);
        Optional<String> unhealthy = failing(status, Placement.HEALTHY);
        var messages = new MemberMessages();
        // A copy that stays in a former member is no failure to arrive.
        for (ClusterReplicas share : placement.spec().clusters()) {
            for (Placement.ClusterStatus cluster : status.clusters()) {
                if (cluster.cluster().equals(share.cluster())) {
                    messages.add(share.cluster().value(), cluster.message());
                    if (unhealthy.isPresent()
                            && cluster.message().isEmpty()
                            && cluster.ready() < share.replicas()) {
                        messages.add(
                                share.cluster().value(),
                                "%d of %d replicas are ready"
                                        .formatted(cluster.ready(), share.replicas()));
                    }
                }
            }
        }
        reasons.addAll(messages.lines());
        if (reasons.isEmpty() && !placement.isTrue(Placement.APPLIED)) {
            reasons.add(
                    failing(status, Placement.APPLIED).orElse("it is on its way to the members"));
        }
        unhealthy.ifPresent(reasons::add);
        if (reasons.isEmpty() && isRollingOut(template)) {
            reasons.add("the rollout has not finished");
        }
        return reasons;
    }

    /** Covers a rollout that no member reports, such as one that a controller has not yet seen. */
    private static boolean isRollingOut(StoredObject template) {
        return RolloutHistory.WORKLOAD_TYPES.contains(template.key().type())
                && template.content().at("status", "observedGeneration").asLong()
                        < template.content().at("metadata", "generation").asLong();
    }

    private static Optional<String> failing(Placement.Status status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(type) && !condition.isTrue())
                .map(Condition::message)
                .findFirst();
    }

    /** Returns the report for people, in which objects with the same cause share one entry. */
    public String text() {
        var text =
                new StringBuilder(
                        "Revision %d (%s): %d of %d objects have arrived and are ready.\n"
                                .formatted(
                                        revision, helmStatus, objects - problems.size(), objects));
        List<String> notCreated = new ArrayList<>();
        Map<List<String>, List<Problem>> groups = new LinkedHashMap<>();
        for (Problem problem : problems) {
            if (problem.reasons().equals(List.of(NOT_CREATED))) {
                notCreated.add(problem.object());
            } else {
                // All objects that only lack permissions get the same, empty key.
                List<String> cause =
                        problem.reasons().stream()
                                .filter(reason ->
                                        MemberMessages.lackingPermission(reason).isEmpty())
                                .toList();
                groups.computeIfAbsent(cause, _ -> new ArrayList<>()).add(problem);
            }
        }
        for (List<Problem> group : groups.values()) {
            text.append('\n');
            group.forEach(problem -> text.append(problem.object()).append('\n'));
            distinctReasons(group).forEach(reason -> text.append("  ").append(reason).append('\n'));
        }
        if (!notCreated.isEmpty()) {
            text.append(
                    "\n%s: %s\n"
                            .formatted(
                                    MessageText.list(notCreated, MAX_LISTED_NOT_CREATED),
                                    NOT_CREATED));
        }
        List<String> refusing =
                distinctReasons(problems)
                        .flatMap(reason -> MemberMessages.lackingPermission(reason).stream())
                        .distinct()
                        .sorted()
                        .toList();
        if (!refusing.isEmpty()) {
            text.append(
                    "\n%s %s not allow operators: run `portolan join NAME --operators`\n"
                            .formatted(
                                    MessageText.list(refusing),
                                    refusing.size() == 1 ? "does" : "do"));
        }
        return text.toString();
    }

    private static Stream<String> distinctReasons(List<Problem> problems) {
        return problems.stream().flatMap(problem -> problem.reasons().stream()).distinct();
    }
}

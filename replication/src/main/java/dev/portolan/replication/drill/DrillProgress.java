package dev.portolan.replication.drill;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RecoveryOperation.Status;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.view.ApplicationView;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the next step of a running drill from its objects in the member. Pure.
 *
 * <ol>
 *   <li>The VolumeDrill is created, and then the NetworkPolicy.
 *   <li>An idle pod mounts the new claims on each group's host, where the agent fills them.
 *   <li>The idle pods are deleted, and the copy's pods start wherever their volumes permit.
 * </ol>
 */
public final class DrillProgress {
    private final RecoveryOperation drill;
    private final DrillManifests manifests;
    private final DrillObjects found;
    private final Instant now;

    /** The objects to create in order, the pods to delete, and the status to write afterwards. */
    public record Step(Status status, List<Document> create, List<Document> delete) {
        public Step {
            create = List.copyOf(create);
            delete = List.copyOf(delete);
        }

        static Step of(Status status) {
            return new Step(status, List.of(), List.of());
        }
    }

    private DrillProgress(
            RecoveryOperation drill, DrillManifests manifests, DrillObjects found, Instant now) {
        this.drill = drill;
        this.manifests = manifests;
        this.found = found;
        this.now = now;
    }

    public static Step next(
            RecoveryOperation drill,
            ApplicationView view,
            Document workload,
            DrillObjects found,
            Instant now) {
        ClusterName target = drill.status().target().orElseThrow();
        MemberCluster member = view.members().get(target);
        if (member == null
                || !view.groups().stream()
                        .allMatch(group -> group.volumeGroups().containsKey(target))) {
            return Step.of(
                    drill.status()
                            .running(
                                    "Blocked", target + " does not report all volume groups", now));
        }
        var manifests =
                new DrillManifests(
                        drill,
                        workload,
                        view.groups().stream()
                                .map(group ->
                                        Objects.requireNonNull(group.volumeGroups().get(target)))
                                .toList(),
                        member.spec().volumeGateImage());
        return new DrillProgress(drill, manifests, found, now).next();
    }

    private Step next() {
        Optional<Document> opening =
                found.policies().stream().filter(this::opensTheCopy).findFirst();
        if (opening.isPresent()) {
            return Step.of(
                    drill.status()
                            .failed(
                                    "NotIsolated",
                                    "the NetworkPolicy %s would let the copy use the network; add {key: %s, operator: DoesNotExist} to its podSelector"
                                            .formatted(opening.get().name(), VolumeDrill.LABEL),
                                    now));
        }
        if (found.awaited().isPresent()) {
            return Step.of(
                    running("Preparing", "waiting until the member has " + found.awaited().get()));
        }
        if (found.owner().isEmpty()) {
            return new Step(
                    running("Preparing", "creating the VolumeDrill"),
                    List.of(manifests.owner()),
                    List.of());
        }
        VolumeDrill request = VolumeDrill.read(found.owner().get());
        if (!request.spec().equals(manifests.spec())) {
            return Step.of(
                    drill.status().failed("Aborted", "the application's claims have changed", now));
        }
        Map<String, VolumeDrill.Restore> restores = request.status().groups();
        Optional<String> failure =
                restores.values().stream()
                        .map(VolumeDrill.Restore::failure)
                        .filter(text -> !text.isEmpty())
                        .findFirst();
        if (failure.isPresent()) {
            return Step.of(
                    DrillDecider.finish(
                            drill, Optional.empty(), Optional.empty(), failure.get(), now));
        }
        return restores.keySet().containsAll(request.spec().groups().keySet())
                ? start(restores.values())
                : restore();
    }

    /**
     * NetworkPolicies add up, so one that allows traffic for all pods overrides the drill's. One
     * that selects the drill's label does so on purpose.
     */
    private boolean opensTheCopy(Document policy) {
        LabelSelector selector =
                policy.has("spec", "podSelector")
                        ? policy.read(LabelSelector.class, "spec", "podSelector")
                        : LabelSelector.EVERYTHING;
        return selector.matches(manifests.labels())
                && selector.matches(Map.of())
                && !(policy.items("spec", "ingress").isEmpty()
                        && policy.items("spec", "egress").isEmpty());
    }

    private Step restore() {
        List<Document> pods = manifests.restorePods();
        return create(
                running(
                        "Restoring",
                        firstProblem(pods).orElse("the volume agents are restoring the snapshots")),
                missing(manifests.claims(), found.claims()),
                pods);
    }

    private Step start(Collection<VolumeDrill.Restore> restores) {
        List<Document> idle =
                manifests.restorePods().stream()
                        .flatMap(pod -> find(pod, found.pods()).stream())
                        .toList();
        if (!idle.isEmpty()) {
            return new Step(
                    running("Starting", "waiting for the restored claims to be unmounted"),
                    List.of(),
                    idle);
        }
        List<Document> pods = manifests.copyPods();
        Optional<Long> dataAgeSeconds =
                restores.stream()
                        .flatMap(restore ->
                                restore
                                        .cutTime()
                                        .map(time ->
                                                DrillDecider.secondsBetween(
                                                        time, restore.startTime()))
                                        .stream())
                        .max(Comparator.naturalOrder());
        Optional<Boolean> isolated = wasIsolated(pods);
        // After the timeout, this message becomes the drill's failure.
        String warning = isolated.orElse(true) ? "" : "it is not isolated, and ";
        return firstProblem(pods)
                .map(problem -> create(running("Starting", warning + problem), List.of(), pods))
                .orElseGet(() ->
                        Step.of(DrillDecider.finish(drill, dataAgeSeconds, isolated, "", now)));
    }

    /** One pod that reached the network decides. Otherwise all must have reported. */
    private Optional<Boolean> wasIsolated(List<Document> pods) {
        List<String> reports =
                pods.stream()
                        .map(pod ->
                                find(pod, found.pods())
                                        .map(DrillManifests::isolationReport)
                                        .orElse(""))
                        .toList();
        if (reports.stream().anyMatch(report -> report.startsWith("not isolated"))) {
            return Optional.of(false);
        }
        return reports.stream().allMatch(report -> report.startsWith("isolated"))
                ? Optional.of(true)
                : Optional.empty();
    }

    private Step create(Status status, List<Document> claims, List<Document> pods) {
        return new Step(
                status,
                Stream.of(
                                missing(List.of(manifests.policy()), found.policies()),
                                claims,
                                missing(pods, found.pods()))
                        .flatMap(List::stream)
                        .map(object -> DrillManifests.ownedBy(object, found.owner().orElseThrow()))
                        .toList(),
                List.of());
    }

    private Optional<String> firstProblem(List<Document> pods) {
        return pods.stream()
                .flatMap(pod ->
                        find(pod, found.pods())
                                .map(DrillProgress::problem)
                                .orElse(Optional.of("is being created"))
                                .map(problem -> "pod " + pod.name() + " " + problem)
                                .stream())
                .findFirst();
    }

    /** Returns the most specific reason why a pod is not ready, or empty if it is. */
    private static Optional<String> problem(Document pod) {
        List<JsonNode> conditions = pod.items("status", "conditions");
        if (ObjectFields.conditionStatus(pod, "Ready").equals("True")) {
            return Optional.empty();
        }
        Stream<JsonNode> containers =
                Stream.of("initContainerStatuses", "containerStatuses")
                        .flatMap(list -> pod.items("status", list).stream())
                        .flatMap(container ->
                                Stream.of(
                                        container.at("/state/waiting"),
                                        container.at("/state/terminated")))
                        .filter(state -> !state.path("reason").asText().equals("Completed"));
        return Optional.of(
                "is not ready"
                        + Stream.of(Stream.of(pod.at("status")), containers, conditions.stream())
                                .flatMap(states -> states)
                                .filter(state -> state.has("reason"))
                                .findFirst()
                                .map(state ->
                                        ": "
                                                + state.path("reason").asText()
                                                + (state.has("message")
                                                        ? ": " + state.path("message").asText()
                                                        : ""))
                                .orElse(""));
    }

    private Status running(String reason, String message) {
        return drill.status().running(reason, MessageText.abbreviate(message), now);
    }

    private static List<Document> missing(List<Document> desired, List<Document> existing) {
        return desired.stream().filter(object -> find(object, existing).isEmpty()).toList();
    }

    private static Optional<Document> find(Document desired, List<Document> existing) {
        return existing.stream().filter(object -> object.name().equals(desired.name())).findFirst();
    }
}

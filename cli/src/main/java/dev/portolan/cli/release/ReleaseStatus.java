package dev.portolan.cli.release;

import com.google.common.net.UrlEscapers;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KindDiscovery;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.workload.PlaceableObjects;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The objects of a Helm release that have not arrived in their members, or are not ready there.
 *
 * @param helmStatus Helm's word for the outcome of the revision
 * @param objects the number of objects that were checked
 */
public record ReleaseStatus(int revision, String helmStatus, int objects, List<Problem> problems) {
    public ReleaseStatus {
        problems = List.copyOf(problems);
    }

    /** One object, such as {@code Role kube-system/leader}, and the reasons why it is missing. */
    public record Problem(String object, List<String> reasons) {}

    /** Reads the release's templates and their Placements. A hook counts only while it exists. */
    public static ReleaseStatus read(
            ControlClient client, Namespace namespace, ReleaseRecord release) {
        var kinds = new KindDiscovery(client);
        Map<Namespace, List<Placement>> placements = new HashMap<>();
        List<Problem> problems = new ArrayList<>();
        int objects = 0;
        for (Document manifest : release.manifests()) {
            Optional<ResourceKey> key = kinds.keyOf(manifest, namespace);
            Optional<StoredObject> template =
                    key.filter(found -> !found.name().isEmpty())
                            .flatMap(found ->
                                    client.find(
                                                    KindDiscovery.collectionPath(manifest, found)
                                                            + "/"
                                                            + UrlEscapers.urlPathSegmentEscaper()
                                                                    .escape(found.name()))
                                            .map(content ->
                                                    StoredObject.derived(
                                                            found, Revision.ZERO, content)));
            if (template.isEmpty()
                    && (HelmMetadata.isHook(manifest)
                            || manifest.has("spec", "ttlSecondsAfterFinished"))) {
                continue;
            }
            objects++;
            Namespace scope = key.map(ResourceKey::namespace).orElse(manifest.namespace());
            List<String> reasons =
                    template.map(found ->
                                    reasons(
                                            found,
                                            placements.computeIfAbsent(
                                                    scope,
                                                    _ ->
                                                            client
                                                                    .list(
                                                                            ResourceType.PLACEMENTS,
                                                                            scope)
                                                                    .stream()
                                                                    .map(Placement::read)
                                                                    .toList())))
                            .orElse(
                                    List.of(
                                            "the control cluster does not have it; run `helm"
                                                    + " upgrade` to create it"));
            if (!reasons.isEmpty()) {
                problems.add(
                        new Problem(
                                manifest.kind()
                                        + " "
                                        + (scope.isNone() ? "" : scope + "/")
                                        + manifest.name(),
                                reasons));
            }
        }
        return new ReleaseStatus(release.revision(), release.status(), objects, problems);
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
                .map(ReleaseStatus::reasonsOf)
                .orElseGet(() ->
                        key.type().equals(ResourceType.NAMESPACES)
                                        || key.type().equals(ResourceType.DNS_ENDPOINTS)
                                        || placements.stream()
                                                .anyMatch(placement -> brings(placement, template))
                                ? List.of()
                                : List.of(
                                        HelmMetadata.missingApproval(template.content())
                                                .orElse(
                                                        "no policy selects it; see `portolan policy"
                                                                + " suggest`")));
    }

    private static boolean brings(Placement placement, StoredObject template) {
        Placement.Target placed = placement.spec().workload();
        return placement.spec().dependencies().stream()
                        .anyMatch(dependency ->
                                dependency.key(placement.namespace()).equals(template.key()))
                || CustomKind.defines(template.content(), placed.apiVersion(), placed.kind());
    }

    private static List<String> reasonsOf(Placement placement) {
        Placement.Status status = placement.status();
        List<String> reasons = new ArrayList<>();
        failing(status, Placement.SCHEDULED).ifPresent(reasons::add);
        // Members mostly refuse an object in the same words, apart from their own names.
        Map<String, List<String>> membersByMessage = new LinkedHashMap<>();
        for (Placement.ClusterStatus cluster : status.clusters()) {
            if (!cluster.message().isEmpty()) {
                String member = cluster.cluster().value();
                membersByMessage
                        .computeIfAbsent(
                                cluster.message()
                                        .replaceAll(
                                                "(^|(?<=: ))" + Pattern.quote(member) + ": ", ""),
                                _ -> new ArrayList<>())
                        .add(member);
            }
        }
        membersByMessage.forEach(
                (message, members) -> reasons.add(String.join(", ", members) + ": " + message));
        if (reasons.isEmpty() && !placement.isTrue(Placement.APPLIED)) {
            reasons.add(
                    failing(status, Placement.APPLIED).orElse("it is on its way to the members"));
        }
        failing(status, Placement.HEALTHY).ifPresent(reasons::add);
        return reasons;
    }

    private static Optional<String> failing(Placement.Status status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(type) && !condition.isTrue())
                .map(Condition::message)
                .findFirst();
    }

    /** Returns the report for people. */
    public String text() {
        var text =
                new StringBuilder(
                        "Revision %d (%s): %d of %d objects have arrived and are ready.\n"
                                .formatted(
                                        revision, helmStatus, objects - problems.size(), objects));
        for (Problem problem : problems) {
            text.append('\n').append(problem.object()).append('\n');
            problem.reasons().forEach(reason -> text.append("  ").append(reason).append('\n'));
        }
        return text.toString();
    }
}

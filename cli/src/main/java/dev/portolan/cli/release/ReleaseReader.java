package dev.portolan.cli.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.net.UrlEscapers;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KindDiscovery;
import dev.portolan.cli.release.ReleaseStatus.Problem;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ReleaseDefinitions;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads the templates of one Helm release, their Placements and the events of deleted hooks. */
final class ReleaseReader {
    private final ControlClient client;
    private final Namespace namespace;
    private final ReleaseRecord release;
    private final List<Entry> entries;
    private final Map<Namespace, List<Placement>> placements = new HashMap<>();

    /** A manifest of the release, and its object if the control cluster has that. */
    private record Entry(Document manifest, Namespace scope, Optional<StoredObject> template) {
        @Override
        public String toString() {
            return manifest.kind() + " " + (scope.isNone() ? "" : scope + "/") + manifest.name();
        }
    }

    ReleaseReader(ControlClient client, Namespace namespace, ReleaseRecord release) {
        this.client = client;
        this.namespace = namespace;
        this.release = release;
        var kinds = new KindDiscovery(client);
        entries =
                release.manifests().stream()
                        .map(manifest -> find(manifest, kinds.keyOf(manifest, namespace)))
                        .toList();
    }

    private Entry find(Document manifest, Optional<ResourceKey> key) {
        return new Entry(
                manifest,
                key.map(ResourceKey::namespace).orElse(manifest.namespace()),
                key.filter(found -> !found.name().isEmpty())
                        .flatMap(found ->
                                client.find(
                                                KindDiscovery.collectionPath(manifest, found)
                                                        + "/"
                                                        + UrlEscapers.urlPathSegmentEscaper()
                                                                .escape(found.name()))
                                        .map(content ->
                                                StoredObject.derived(
                                                        found, Revision.ZERO, content))));
    }

    /** Returns the status. Failed hooks come first, because Helm stops at them. */
    ReleaseStatus read() {
        List<Entry> checked =
                entries.stream()
                        .filter(entry -> isFailedHook(entry) || !isGoneByDesign(entry))
                        .sorted(Comparator.comparing(entry -> !isFailedHook(entry)))
                        .toList();
        return new ReleaseStatus(
                release.revision(),
                release.status(),
                checked.size(),
                checked.stream()
                        .map(entry -> new Problem(entry.toString(), reasons(entry)))
                        .filter(problem -> !problem.reasons().isEmpty())
                        .toList());
    }

    private static boolean isGoneByDesign(Entry entry) {
        return entry.template().isEmpty()
                && (HelmMetadata.isHook(entry.manifest())
                        || entry.manifest().has("spec", "ttlSecondsAfterFinished"));
    }

    private boolean isFailedHook(Entry entry) {
        return HelmMetadata.isHook(entry.manifest())
                && entry.template()
                        .map(found ->
                                JobOutcome.of(found.content())
                                        .filter(JobOutcome::failed)
                                        .isPresent())
                        .orElseGet(() -> release.failedHooks().contains(entry.manifest()));
    }

    private List<String> reasons(Entry entry) {
        Optional<List<String>> own =
                entry.template()
                        .map(found -> ReleaseStatus.reasons(found, placementsIn(entry.scope())));
        if (isFailedHook(entry)) {
            List<String> reasons =
                    new ArrayList<>(own.orElse(List.of("it has failed, and is deleted")));
            reasons.addAll(refusalsOfDeletedHooks());
            return reasons;
        }
        List<String> reasons = own.orElse(List.of(ReleaseStatus.NOT_CREATED));
        return reasons.equals(List.of(ReleaseStatus.NOT_SELECTED))
                ? entries.stream()
                        .filter(other -> other.template().isEmpty() && !isGoneByDesign(other))
                        .filter(other -> bringsDefinition(other.manifest(), entry))
                        .findFirst()
                        .map(other ->
                                List.of(
                                        "it follows %s, which the control cluster does not have yet"
                                                .formatted(other)))
                        .orElse(reasons)
                : reasons;
    }

    private List<Placement> placementsIn(Namespace scope) {
        return placements.computeIfAbsent(
                scope,
                _ ->
                        client.list(ResourceType.PLACEMENTS, scope).stream()
                                .map(Placement::read)
                                .toList());
    }

    /**
     * Returns true if an entry is a CRD that will follow a manifest, once Helm has created that.
     */
    private boolean bringsDefinition(Document manifest, Entry entry) {
        StoredObject definition = entry.template().orElseThrow();
        Document annotated =
                manifest.edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(HelmMetadata.RELEASE_NAME, release.name())
                                .put(HelmMetadata.RELEASE_NAMESPACE, namespace.name()));
        return definition.key().type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                && (CustomKind.defines(definition.content(), manifest.apiVersion(), manifest.kind())
                        || ReleaseDefinitions.following(
                                        annotated, () -> List.of(definition.content()))
                                .contains(definition.key()));
    }

    /**
     * Returns why other hooks, such as the role of a hook Job, did not reach a member. Helm has
     * deleted them with their Placements, but their events remain.
     */
    private List<String> refusalsOfDeletedHooks() {
        List<String> reasons = new ArrayList<>();
        var messages = new MemberMessages();
        for (Entry hook : entries) {
            if (hook.template().isPresent() || !HelmMetadata.isHook(hook.manifest())) {
                continue;
            }
            ControlClient.Answer events = client.send("GET", eventsPath(hook), "", "");
            if (!events.isSuccess()) {
                reasons.add("cannot read the events of " + hook + ": " + events.message());
                continue;
            }
            Set<String> members = new TreeSet<>();
            for (String refusal : latestRefusals(events.body().items("items"))) {
                String member = refusal.split(": ", 2)[0];
                members.add(member);
                messages.add(member, refusal);
            }
            if (!members.isEmpty()) {
                reasons.add("the hook " + hook + " did not reach " + MessageText.list(members));
            }
        }
        reasons.addAll(messages.lines());
        return reasons;
    }

    /** The events of a cluster-scoped object are in the namespace default. */
    private static String eventsPath(Entry entry) {
        String selector =
                "involvedObject.kind=%s,involvedObject.name=%s"
                        .formatted(entry.manifest().kind(), entry.manifest().name());
        Namespace in = entry.scope().isNone() ? Namespace.of("default") : entry.scope();
        return ControlClient.path(ResourceType.EVENTS, in, "")
                + "?fieldSelector="
                + URLEncoder.encode(selector, StandardCharsets.UTF_8);
    }

    /** Helm creates a hook anew for each run, so only the events of its newest UID count. */
    private static List<String> latestRefusals(List<JsonNode> events) {
        Optional<JsonNode> uid =
                events.stream()
                        .filter(event ->
                                Set.of("Placed", "NotApplied")
                                        .contains(event.path("reason").asText()))
                        .map(event -> event.path("involvedObject"))
                        .max(
                                Comparator.comparingLong(
                                        object -> object.path("resourceVersion").asLong()))
                        .map(object -> object.path("uid"));
        return events.stream()
                .filter(event ->
                        event.path("reason").asText().equals("NotApplied")
                                && uid.equals(Optional.of(event.at("/involvedObject/uid"))))
                .map(event -> event.path("message").asText())
                .toList();
    }
}

package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.chaos.federation.UserIntent.Consent;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The losses that a user accepts with each request. The rules follow the guides, and use none of
 * Portolan's deciders.
 */
final class ConsentRules {
    /** The kinds whose objects may take replicas away from applications of another name. */
    private static final Set<ResourceType> FAR_REACHING_TYPES =
            Set.of(
                    ResourceType.PLACEMENT_QUOTAS,
                    ResourceType.OVERRIDE_POLICIES,
                    ResourceType.CLUSTER_OVERRIDE_POLICIES,
                    ResourceType.CLUSTER_PLACEMENT_POLICIES);

    /**
     * The fields of a policy that choose members, and leave the number of divided replicas alone.
     */
    private static final Set<String> MOVING_FIELDS =
            Set.of(
                    "resourceSelectors",
                    "priority",
                    "clusterAffinity",
                    "tolerations",
                    "latency",
                    "scoreWeights",
                    "failover",
                    "volumeAffinity");

    /** The fields of a workload that stop no pod by themselves. */
    private static final Set<String> HARMLESS_FIELDS =
            Set.of(
                    "minReadySeconds",
                    "revisionHistoryLimit",
                    "progressDeadlineSeconds",
                    "paused",
                    "strategy",
                    "updateStrategy",
                    "persistentVolumeClaimRetentionPolicy");

    private final UserIntent intent;
    private final Map<ResourceKey, Duration> suspensions = new HashMap<>();

    ConsentRules(UserIntent intent) {
        this.intent = intent;
    }

    /** Records an accepted write. {@code before} is empty for a new object. */
    void recordWrite(ResourceKey key, Optional<Document> before, Document after) {
        Set<String> fields = changedFields(before.orElse(Document.empty()), after);
        ResourceType type = key.type();
        boolean isKnown = !intent.versionsOf(key).isEmpty();
        intent.recordVersion(
                key,
                new UserIntent.Version(
                        after, before.filter(ObjectFields::isTerminating).isPresent()));
        if (fields.isEmpty() && before.isPresent()) {
            return;
        }
        intent.allow(key.name(), Consent.UNDO);
        if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            followSuspension(key, after);
        }
        if (fields.contains("volumeGateImage") && isKnown) {
            intent.allowRollout(Manifests.PROTECTED.name());
        }
        if (Manifests.WORKLOAD_TYPES.contains(type)) {
            if (before.isPresent()) {
                fields.forEach(field -> editWorkload(field, before.get(), after));
            } else if (isKnown) {
                // The new template replaces whatever is left of the former one.
                intent.allow(key.name(), Consent.STOP);
                intent.allowRollout(key.name());
            }
        } else if (type.equals(ResourceType.PLACEMENT_POLICIES)) {
            if (before.filter(old -> isDeselection(old, after)).isEmpty()) {
                editPolicy(key, fields, after);
            }
        } else if (key.equals(Manifests.PROTECTED)) {
            editProtection(fields, isKnown);
        } else {
            change(key, after);
        }
    }

    /** A suspension holds deletions back, so they take effect when it ends. */
    private void followSuspension(ResourceKey member, Document after) {
        if (after.at("spec", "suspend").asBoolean()) {
            suspensions.putIfAbsent(member, intent.calmTime());
            return;
        }
        Duration since = suspensions.remove(member);
        for (String application : Manifests.APPLICATIONS) {
            if (since != null
                    && intent.askedSince(
                            since,
                            Manifests.workload(application),
                            UserIntent.Version::isDeleted)) {
                intent.allow(application, Consent.STOP);
            }
        }
    }

    void recordDeletion(StoredObject object) {
        ResourceKey key = object.key();
        intent.recordVersion(key, new UserIntent.Version(object.content(), true));
        if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            intent.recordLossOfState();
        }
        if (key.equals(Manifests.PROTECTED)) {
            editProtection(Set.of("workload"), true);
        }
        change(key, object.content());
    }

    /** Returns the fields of the spec that differ, and {@code metadata} or {@code data}. */
    private static Set<String> changedFields(Document before, Document after) {
        Set<String> fields = new TreeSet<>();
        Stream.of(before, after)
                .forEach(object -> object.at("spec").fieldNames().forEachRemaining(fields::add));
        fields.removeIf(field -> before.at("spec", field).equals(after.at("spec", field)));
        if (!before.labels().equals(after.labels())
                || !ownAnnotations(before).equals(ownAnnotations(after))) {
            fields.add("metadata");
        }
        if (!before.at("data").equals(after.at("data"))) {
            fields.add("data");
        }
        return fields;
    }

    /** Returns the annotations that instruct Portolan. The server itself counts the revisions. */
    private static Map<String, String> ownAnnotations(Document object) {
        return Maps.filterKeys(
                object.annotations(),
                name -> name.startsWith("portolan.dev/") && !name.endsWith("revision"));
    }

    private void editWorkload(String field, Document before, Document after) {
        String application = after.name();
        if (field.equals("replicas")) {
            scale(before, after);
        } else if (field.equals("template")) {
            intent.allowRollout(application);
            if (!withoutImages(before).equals(withoutImages(after))) {
                intent.allow(application, Consent.MOVE);
            }
        } else if (!HARMLESS_FIELDS.contains(field)) {
            intent.allow(application, Consent.STOP);
        }
        if (application.equals(Manifests.PROTECTED.name())
                && (field.equals("ordinals")
                        || (field.equals("replicas") && Manifests.replicasOf(before) > 1))) {
            intent.recordEndOfProtection();
        }
    }

    private static JsonNode withoutImages(Document workload) {
        JsonNode pod = workload.at("spec", "template", "spec").deepCopy();
        pod.findParents("image").forEach(container -> ((ObjectNode) container).remove("image"));
        return pod;
    }

    /** Records a new replica count, of the operator or of an autoscaler. */
    void scale(Document before, Document after) {
        int fewer = Math.max(0, Manifests.replicasOf(before) - Manifests.replicasOf(after));
        boolean isDivided =
                intent
                        .versionsOf(
                                new ResourceKey(
                                        ResourceType.PLACEMENT_POLICIES,
                                        after.namespace(),
                                        after.name()))
                        .stream()
                        .allMatch(
                                policy -> policy.text("spec", "replicas", "mode").equals("Divide"));
        intent.allowScaleDown(after.name(), fewer * (isDivided ? 1 : Manifests.MEMBERS.size()));
        intent.allow(after.name(), Consent.UNDO);
    }

    private void editPolicy(ResourceKey key, Set<String> fields, Document policy) {
        // An earlier edit may take effect only now, so all versions count.
        boolean onlyMoves =
                intent.versionsOf(key).stream()
                        .allMatch(version ->
                                MOVING_FIELDS.containsAll(changedFields(version, policy)));
        for (JsonNode selector : policy.items("spec", "resourceSelectors")) {
            for (String application :
                    selector.has("name")
                            ? List.of(selector.get("name").asText())
                            : Manifests.APPLICATIONS) {
                if (fields.contains("rollout")) {
                    intent.allowRollout(application);
                }
                if (!fields.equals(Set.of("rollout"))) {
                    intent.allow(
                            application,
                            onlyMoves && application.equals(key.name())
                                    ? Consent.MOVE
                                    : Consent.STOP);
                }
            }
        }
    }

    /** Returns true for a policy whose selector now names something that does not exist. */
    private static boolean isDeselection(Document before, Document after) {
        JsonNode selectors = after.at("spec", "resourceSelectors");
        String kind = selectors.path(0).path("kind").asText();
        String name = selectors.path(0).path("name").asText();
        return !selectors.equals(before.at("spec", "resourceSelectors"))
                && selectors.size() == 1
                && (KindRegistry.federation()
                                .byKind(selectors.path(0).path("apiVersion").asText(), kind)
                                .isEmpty()
                        || !(name.isEmpty() || Manifests.APPLICATIONS.contains(name)));
    }

    /** The pods restart when they gain or lose their gate. */
    private void editProtection(Set<String> fields, boolean wasProtected) {
        String application = Manifests.PROTECTED.name();
        if (fields.contains("workload") || fields.contains("groups")) {
            intent.allowRollout(application);
            if (wasProtected) {
                intent.recordEndOfProtection();
            }
        }
        if (!Collections.disjoint(
                fields, Set.of("workload", "groups", "preferredMember", "policy"))) {
            intent.allow(application, Consent.MOVE);
        }
    }

    private void change(ResourceKey key, Document object) {
        ResourceType type = key.type();
        if (type.equals(ResourceType.REMOVALS) || type.equals(ResourceType.PLACEMENTS)) {
            intent.recordLossOfState();
        }
        if (type.equals(ResourceType.PLACEMENTS)) {
            // Its deletion asks for a new decision, which also obeys the drains that volumes have
            // held up.
            intent.allow(object.text("spec", "workload", "name"), Consent.MOVE);
        } else if (FAR_REACHING_TYPES.contains(type)) {
            intent.allowAll(Consent.STOP);
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)
                || type.equals(ResourceType.REBALANCES)) {
            intent.allowAll(Consent.MOVE);
        } else if (type.equals(ResourceType.REPLICATION_POLICIES)
                || (type.equals(ResourceType.RECOVERY_OPERATIONS)
                        && !Set.of("Drill", "Backup", "Verify", "Discard")
                                .contains(object.text("spec", "type")))) {
            intent.allow(Manifests.PROTECTED.name(), Consent.MOVE);
        } else if (Manifests.WORKLOAD_TYPES.contains(type)
                || type.equals(ResourceType.VOLUME_CLAIMS)) {
            intent.allow(key.name(), Consent.STOP);
        } else if (type.equals(ResourceType.CONFIG_MAPS)
                && intent
                        .versionsOf(
                                new ResourceKey(
                                        ResourceType.PLACEMENT_POLICIES,
                                        key.namespace(),
                                        key.name()))
                        .stream()
                        .anyMatch(policy -> policy.has("spec", "rollout"))) {
            intent.allowRollout(key.name());
        }
    }
}

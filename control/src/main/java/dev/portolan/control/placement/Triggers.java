package dev.portolan.control.placement;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.JobOutcome;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines which placements a watch event may invalidate. Routine status updates and measurement jitter do not reschedule fully placed workloads. To recognise them, the classifier keeps a {@link ClusterDigest} of each member. Not thread-safe.
 */
final class Triggers {
    private final Map<ClusterName, ClusterDigest> digests = new HashMap<>();

    /**
 * The placements to reschedule after an event.
 */
    enum Reach {
        NOTHING,
        /**
 * The placement of the changed template.
 */
        OBJECT,
        /**
 * The placements of the changed object and of the workloads that depend on it.
 */
        DEPENDENTS,
        /**
 * The changed Placement itself.
 */
        PLACEMENT,
        /**
 * The workload of the changed ProtectedApplication.
 */
        APPLICATION,
        /**
 * The placements that are short of capacity.
 */
        UNPLACED,
        /**
 * All placements whose policy reschedules when a cluster joins or becomes ready again.
 */
        JOINED,
        /**
 * All placements whose policy reschedules when a cluster's properties change.
 */
        CHANGED,
        /**
 * All placements in the namespace of the changed policy.
 */
        NAMESPACE,
        EVERYTHING
    }

    void clear() {
        digests.clear();
    }

    /**
 * Records a member's current state, for comparison with later events.
 */
    void know(MemberCluster member) {
        digests.put(member.name(), ClusterDigest.of(member, Optional.empty()));
    }

    /**
 * Returns the scope of an event.
 * @param mirror a cache that has already applied the event
 */
    Reach of(WatchEvent event, Mirror mirror) {
        ResourceType type = event.object().key().type();
        if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            Reach reach = ofCluster(event, mirror);
            return AdoptableWorkloads.affectsDecisions(event) ? Reach.EVERYTHING : reach;
        }
        if (Mirror.isPolicy(type)) {

            Reach scope =
                    event.object().key().namespace().isNone() ? Reach.EVERYTHING : Reach.NAMESPACE;
            return differs(event, "spec") || differs(event, "status", PolicyAuthor.FIELD)
                    ? scope
                    : Reach.NOTHING;
        }
        if (type.equals(ResourceType.PLACEMENT_QUOTAS)) {
            return differs(event, "spec") ? Reach.UNPLACED : Reach.NOTHING;
        }
        if (type.equals(ResourceType.PLACEMENTS)) {
            // A reservation counts against every node pool until its pods are seen running.
            return (differs(event, "spec") || refusalsDiffer(event))
                    ? Reach.PLACEMENT
                    : (differs(event, "status", "nominated")
                                    || differs(event, "status", "clusters"))
                            ? Reach.UNPLACED
                            : Reach.NOTHING;
        }
        if (type.equals(ResourceType.PRIORITY_CLASSES) && differs(event, "value")) {
            return Reach.EVERYTHING;
        }
        if (type.equals(ResourceType.PROTECTED_APPLICATIONS)) {
            return differs(event, "spec") || differs(event, "status", "primary")
                    ? Reach.APPLICATION
                    : Reach.NOTHING;
        }
        if (type.equals(ResourceType.SERVICES) || type.equals(ResourceType.VOLUME_CLAIMS)) {
            return differs(event, "spec") || differs(event, "metadata", "labels")
                    ? Reach.DEPENDENTS
                    : Reach.NOTHING;
        }
        if (type.equals(ResourceType.SERVICE_ACCOUNTS)
                && (differs(event, "secrets") || differs(event, "imagePullSecrets"))) {
            return Reach.DEPENDENTS;
        }
        return Templates.canBePlaced(event.object().key()) && differsAsTemplate(event)
                ? Reach.OBJECT
                : Reach.NOTHING;
    }

    private Reach ofCluster(WatchEvent event, Mirror mirror) {
        Optional<MemberCluster> member =
                mirror.members().entrySet().stream()
                        .filter(entry -> entry.getKey().value().equals(event.object().key().name()))
                        .map(Map.Entry::getValue)
                        .findFirst();
        if (member.isEmpty()) {
            digests.keySet().removeIf(name -> name.value().equals(event.object().key().name()));
            return Reach.EVERYTHING;
        }
        ClusterName name = member.get().name();
        Optional<ClusterDigest> before = Optional.ofNullable(digests.get(name));
        ClusterDigest now = ClusterDigest.of(member.get(), before);
        digests.put(name, now);
        if (before.isEmpty() || (!before.get().ready() && now.ready())) {
            return Reach.JOINED;
        }
        if (now.isSameOrFullerThan(before.get())) {
            return Reach.UNPLACED;
        }
        boolean lost =
                before.get().ready() != now.ready()
                        || !before.get().lostSince().equals(now.lostSince());
        return lost ? Reach.EVERYTHING : Reach.CHANGED;
    }

    /**
 * Returns true if a Placement was deleted, or its clusters or requests changed. This may free capacity or satisfy the affinity of an unplaced workload.
 */
    static boolean givesRoom(WatchEvent event) {
        return event.type() != WatchEvent.Type.ADDED
                && (differs(event, "spec", "clusters") || differs(event, "spec", "request"));
    }

    private static boolean refusalsDiffer(WatchEvent event) {
        return event.previous()
                .filter(before -> !refusals(before).equals(refusals(event.object())))
                .isPresent();
    }

    private static List<JsonNode> refusals(StoredObject placement) {
        return placement.content().at("status", "clusters").findValues("refusal");
    }

    private static boolean differsAsTemplate(WatchEvent event) {
        return differs(event, "spec")
                || differs(event, "metadata", "labels")
                || differs(event, "metadata", "annotations")
                || differs(event, "metadata", "deletionTimestamp")
                || JobOutcome.isFinished(event.object());
    }

    /**
 * Returns true if the event changes the field at {@code path}. Creations and deletions always count as changes.
 */
    static boolean differs(WatchEvent event, String... path) {
        if (event.type() != WatchEvent.Type.MODIFIED || event.previous().isEmpty()) {
            return true;
        }
        JsonNode before = event.previous().get().content().at(path);
        return !before.equals(event.object().content().at(path));
    }
}

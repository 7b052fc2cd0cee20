package dev.portolan.replication.csiaddons;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.ReplicationException;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The VolumeReplication of one claim, which has the claim's name. Annotations hold the agent's own
 * state, so that it changes atomically with the spec and outlasts the agent's node.
 */
public final class VolumeReplication {
    private static final String GROUP = "portolan.dev/volume-group";
    private static final String PROMOTED_IN = "portolan.dev/promoted-in-epoch";
    private static final String PRIMARY_SINCE = "portolan.dev/primary-since";
    private static final String DIVERGED = "portolan.dev/diverged";
    private static final String RESYNC_SINCE = "portolan.dev/resync-since";

    private final StorageApi api;
    private final GroupName group;
    private Document object;

    private VolumeReplication(StorageApi api, GroupName group, Document object) {
        this.api = api;
        this.group = group;
        this.object = object;
    }

    /**
     * Reads a claim's object. If there is none, the first change creates it with the given class.
     *
     * @throws ReplicationException if the name is taken by an object for something else
     */
    public static VolumeReplication read(
            StorageApi api, GroupName group, String claim, String className) {
        Document object =
                api.get(StorageKind.VolumeReplication, group.namespace(), claim)
                        .orElseGet(() -> template(group, claim, className));
        if (!object.text("spec", "dataSource", "kind").equals("PersistentVolumeClaim")
                || !object.text("spec", "dataSource", "name").equals(claim)) {
            throw new ReplicationException(
                    "VolumeReplication " + claim + " exists, but not for the claim of that name");
        }
        return new VolumeReplication(api, group, object);
    }

    private static Document template(GroupName group, String claim, String className) {
        return StorageKind.VolumeReplication.named(group.namespace(), claim)
                .edit(root ->
                        root.putObject("spec")
                                .put("volumeReplicationClass", className)
                                .putObject("dataSource")
                                .put("kind", "PersistentVolumeClaim")
                                .put("name", claim));
    }

    /** Asks for a promotion, which csi-addons forces if the peer has not been demoted. */
    public void promote(Epoch epoch, Instant now) {
        if (object.text("spec", "replicationState").equals("secondary")
                && object.text("status", "state").equals("Primary")) {
            // csi-addons skips the promotion in this state, even if it has demoted the volume and
            // only failed to report that.
            object =
                    api.saveStatus(
                            StorageKind.VolumeReplication,
                            object.edit(root -> root.putObject("status")));
        }
        String since = annotation(PRIMARY_SINCE).orElseGet(now::toString);
        request(
                "primary",
                /* autoResync= */ false,
                marks ->
                        marks.put(PROMOTED_IN, epoch.toString())
                                .put(PRIMARY_SINCE, since)
                                .remove(DIVERGED));
    }

    /** Asks for a demotion that keeps the volume's content. */
    public void demote() {
        request("secondary", /* autoResync= */ false, _ -> {});
    }

    /** Like {@link #demote}, and records that the peer lacks writes from the given epoch. */
    public void demoteDiverged(Epoch epoch) {
        request(
                "secondary",
                /* autoResync= */ false,
                marks -> marks.put(PROMOTED_IN, epoch.toString()).put(DIVERGED, "true"));
    }

    /** Lets the storage replace the volume's content with the peer's. */
    public void startResync(Instant now) {
        request(
                "secondary",
                /* autoResync= */ true,
                marks -> marks.put(RESYNC_SINCE, now.toString()));
    }

    /** Withdraws the permission to resync, with which a later move could lose data. */
    public void finishResync() {
        request("secondary", /* autoResync= */ false, marks -> marks.remove(DIVERGED));
    }

    private void request(String state, boolean autoResync, Consumer<ObjectNode> annotate) {
        Document changed =
                object.edit(root -> {
                    root.withObject("/spec")
                            .put("replicationState", state)
                            .put("autoResync", autoResync);
                    ObjectNode marks = root.withObject("/metadata/annotations");
                    marks.put(GROUP, group.toString()).remove(List.of(PRIMARY_SINCE, RESYNC_SINCE));
                    annotate.accept(marks);
                });
        if (!changed.equals(object)) {
            object = api.save(StorageKind.VolumeReplication, changed);
        }
    }

    /** Returns the epoch in which this group last asked for a promotion, if that request stands. */
    public Optional<Epoch> promotedIn() {
        return lastPromotion()
                .filter(_ -> object.text("spec", "replicationState").equals("primary"));
    }

    /** Returns the epoch of the writes that the peer lacks, until a resync has finished. */
    public Optional<Epoch> divergedIn() {
        return lastPromotion().filter(_ -> annotation(DIVERGED).isPresent());
    }

    private Optional<Epoch> lastPromotion() {
        return annotation(PROMOTED_IN).map(text -> new Epoch(Long.parseLong(text)));
    }

    public Optional<Instant> resyncSince() {
        return annotation(RESYNC_SINCE).map(Instant::parse);
    }

    private Optional<String> annotation(String name) {
        return object.optionalText("metadata", "annotations", name)
                .filter(_ ->
                        object.text("metadata", "annotations", GROUP).equals(group.toString()));
    }

    public boolean isPrimary() {
        return reports("Primary");
    }

    public boolean isSecondary() {
        return reports("Secondary");
    }

    /**
     * Returns true if the peer has received no copy since the promotion. A demotion must wait for
     * one: Ceph's peer resumes copying only while this side is primary, and otherwise reports both
     * sides as in sync, although it lacks every write since the promotion.
     */
    public boolean awaitsFirstCopy() {
        return annotation(PRIMARY_SINCE)
                .map(Instant::parse)
                .filter(since -> copyTime().filter(since::isBefore).isEmpty())
                .isPresent();
    }

    /**
     * Returns true if the demotion is complete. The volume stays Degraded until the peer has its
     * last write, unless it was demoted while it {@link #awaitsFirstCopy}.
     */
    public boolean isDemotedAndInSync() {
        return isSecondary()
                && has("Completed", "True")
                && has("Degraded", "False")
                && !has("Resyncing", "True");
    }

    private boolean reports(String state) {
        return object.text("status", "state").equals(state)
                && isCurrent(object.at("status"))
                && !object.has("metadata", "deletionTimestamp");
    }

    private boolean has(String type, String status) {
        return object.items("status", "conditions").stream()
                .anyMatch(condition ->
                        condition.path("type").asText().equals(type)
                                && condition.path("status").asText().equals(status)
                                && isCurrent(condition));
    }

    private boolean isCurrent(JsonNode report) {
        return report.path("observedGeneration").asLong()
                == object.at("metadata", "generation").asLong();
    }

    /**
     * Returns a time such that the peer has every earlier write. Only a primary knows it. A
     * synchronization copies the state at its start, but {@code lastSyncTime} may be its end.
     */
    public Optional<Instant> copyTime() {
        return object.optionalText("status", "lastSyncTime")
                .map(end -> Instant.parse(end).minus(lastSyncDuration()));
    }

    /** Go writes units below a second only for less than a second, which is rounded up. */
    private Duration lastSyncDuration() {
        String text = object.optionalText("status", "lastSyncDuration").orElse("0s");
        return text.matches(".*\\Ds") ? Duration.ofSeconds(1) : Duration.parse("PT" + text);
    }

    /** Returns a status message that says what the storage is expected to do, and its report. */
    public String waitingTo(String action) {
        String report = isCurrent(object.at("status")) ? object.text("status", "message") : "";
        return "waiting for the storage to %s claim %s%s"
                .formatted(action, object.name(), report.isEmpty() ? "" : ": " + report);
    }
}

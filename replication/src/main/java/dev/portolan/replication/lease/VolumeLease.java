package dev.portolan.replication.lease;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/**
 * The time-limited permission to write one volume group, stored as a {@code coordination.k8s.io/v1
 * Lease} with the epoch in an annotation.
 *
 * <p>The holder's agent renews it. On an epoch change the controller <em>seals</em> it: it
 * overwrites the epoch and holder, so that the old holder's renewals conflict. {@code renewTime} is
 * informational and never decides expiry.
 *
 * @param duration the validity in whole seconds, counted from just before a renewal is sent
 */
public record VolumeLease(GroupName group, Epoch epoch, ClusterName holder, Duration duration) {
    private static final String EPOCH_ANNOTATION = "portolan.dev/epoch";
    private static final String GROUP_ANNOTATION = "portolan.dev/group";
    private static final DateTimeFormatter MICRO_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

    public VolumeLease {
        if (duration.toSeconds() < 1) {
            throw new IllegalArgumentException(
                    "the lease duration must be at least one second, not " + duration);
        }
        duration = Duration.ofSeconds(duration.toSeconds());
    }

    public ResourceKey key() {
        return VolumeGroup.leaseKey(group);
    }

    /**
     * Parses a Lease object.
     *
     * @throws DocumentException if it is not a valid volume lease
     */
    public static VolumeLease read(Document document) {
        try {
            return new VolumeLease(
                    GroupName.parse(document.annotations().getOrDefault(GROUP_ANNOTATION, "")),
                    new Epoch(
                            Long.parseLong(
                                    document.annotations().getOrDefault(EPOCH_ANNOTATION, ""))),
                    new ClusterName(document.text("spec", "holderIdentity")),
                    Duration.ofSeconds(document.at("spec", "leaseDurationSeconds").asLong()));
        } catch (IllegalArgumentException e) {
            throw new DocumentException(
                    "",
                    "Lease " + document.name() + " is not a valid volume lease: " + e.getMessage());
        }
    }

    /** Returns a new Lease object with {@code now} as its renewal time. */
    public Document toDocument(Instant now) {
        ObjectNode lease =
                Json.mapper()
                        .createObjectNode()
                        .put("apiVersion", "coordination.k8s.io/v1")
                        .put("kind", "Lease");
        ResourceKey key = key();
        lease.withObject("/metadata")
                .put("namespace", key.namespace().name())
                .put("name", key.name())
                .putObject("annotations")
                .put(EPOCH_ANNOTATION, epoch.toString())
                .put(GROUP_ANNOTATION, group.toString());
        return Document.wrap(lease).edit(root -> writeSpec(root, now));
    }

    /**
     * Returns {@code current} with this lease's values and a new renewal time. Other fields are
     * preserved.
     */
    public Document mergeInto(Document current, Instant now) {
        return current.edit(root -> {
            root.withObject("/metadata")
                    .withObject("/annotations")
                    .put(EPOCH_ANNOTATION, epoch.toString())
                    .put(GROUP_ANNOTATION, group.toString());
            writeSpec(root, now);
        });
    }

    private void writeSpec(ObjectNode root, Instant now) {
        root.withObject("/spec")
                .put("holderIdentity", holder.value())
                .put("leaseDurationSeconds", (int) duration.toSeconds())
                .put("leaseTransitions", (int) Math.min(epoch.value(), Integer.MAX_VALUE))
                .put("renewTime", MICRO_TIME.format(now));
    }
}

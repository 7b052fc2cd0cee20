package dev.portolan.replication.lease;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.VolumeGroup;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The controller's record of all lease terms under which a member may still write one volume group.
 * It is stored as a {@code coordination.k8s.io/v1 Lease} in the control cluster. Agents never read
 * it.
 *
 * <p>Terms are added before a spec carries them, and only while the record has their epoch. Every
 * update is conditional, so a deposed leader cannot add terms that its successor overlooks.
 *
 * @param epoch the epoch of the latest grant
 * @param holder the primary of that grant
 * @param entries the terms, oldest first
 */
public record VolumeLease(GroupName group, Epoch epoch, ClusterName holder, List<Entry> entries) {
    private static final String EPOCH_ANNOTATION = "portolan.dev/epoch";

    private static final String TERMS_ANNOTATION = "portolan.dev/terms";

    public VolumeLease {
        entries = List.copyOf(entries);
    }

    /**
     * Terms that may be in use.
     *
     * @param guarded whether the primary's agent last reported that it stops every pod when the
     *     lease ends
     * @param confirmed for terms with an enforced RPO, a time after which the primary has used no
     *     earlier ones
     */
    public record Entry(LeaseTerms terms, boolean guarded, Optional<Instant> confirmed) {

        public Entry(LeaseTerms terms, boolean guarded) {
            this(terms, guarded, Optional.empty());
        }

        /**
         * Returns the placeholder for any terms that a member was given before the record was lost.
         */
        public static Entry unknown(Epoch epoch, ClusterName primary, long seconds) {
            return new Entry(new LeaseTerms(epoch, 0, primary, List.of(), seconds), false);
        }

        /** Returns false for a placeholder, whose witnesses are not known. */
        public boolean hasKnownWitnesses() {
            return terms.version() > 0;
        }
    }

    private record EncodedEntries(List<Entry> entries) {
        EncodedEntries {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Returns the RPO, in seconds, if the primary of an epoch cannot write for longer than that
     * after a replica's newest snapshot. Terms that were confirmed before that time, and all later
     * ones, must enforce it for this replica.
     */
    public Optional<Long> enforcedRpo(
            Epoch primaryEpoch, ClusterName replica, Instant snapshotTime) {
        long seconds = 0;
        for (Entry entry : entries.reversed()) {
            Optional<LeaseTerms.EnforcedRpo> rpo =
                    entry.terms()
                            .rpo()
                            .filter(limit ->
                                    limit.replicas().contains(replica)
                                            && entry.guarded()
                                            && entry.terms().epoch().equals(primaryEpoch));
            if (rpo.isEmpty()) {
                break;
            }
            seconds = Math.max(seconds, rpo.get().seconds());
            if (entry.confirmed().filter(snapshotTime.plusSeconds(seconds)::isAfter).isPresent()) {
                return Optional.of(seconds);
            }
        }
        return Optional.empty();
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
        return document.decodeCached(VolumeLease.class, VolumeLease::decode);
    }

    private static VolumeLease decode(Document document) {
        Map<String, String> annotations = document.annotations();
        try {
            return new VolumeLease(
                    GroupName.parse(
                            annotations.getOrDefault(VolumeGroup.LEASE_GROUP_ANNOTATION, "")),
                    new Epoch(Long.parseLong(annotations.getOrDefault(EPOCH_ANNOTATION, ""))),
                    new ClusterName(document.text("spec", "holderIdentity")),
                    Document.parse(annotations.getOrDefault(TERMS_ANNOTATION, "{}"))
                            .read(EncodedEntries.class)
                            .entries());
        } catch (IllegalArgumentException e) {
            throw new DocumentException(
                    "",
                    "Lease " + document.name() + " is not a valid volume lease: " + e.getMessage());
        }
    }

    /** Returns a new Lease object. */
    public Document toDocument(Instant now) {
        return mergeInto(SystemObjects.create("coordination.k8s.io/v1", "Lease", key(), now));
    }

    /** Returns {@code current} with this record's values. Other fields are preserved. */
    public Document mergeInto(Document current) {
        return current.edit(root -> {
            root.withObject("/metadata")
                    .withObject("/annotations")
                    .put(EPOCH_ANNOTATION, epoch.toString())
                    .put(VolumeGroup.LEASE_GROUP_ANNOTATION, group.toString())
                    .put(TERMS_ANNOTATION, Json.tree(new EncodedEntries(entries)).toString());
            root.withObject("/spec")
                    .put("holderIdentity", holder.value())
                    .put("leaseTransitions", (int) Math.min(epoch.value(), Integer.MAX_VALUE));
        });
    }
}

package dev.portolan.replication.lease;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import java.util.Optional;

/** A witness's answer to a primary that asks to renew its lease. */
public sealed interface WitnessVote {
    /** The witness has seen no later epoch. */
    record Granted() implements WitnessVote {}

    /** The witness has seen a later epoch, so the primary was deposed. */
    record Superseded(Epoch epoch) implements WitnessVote {}

    /** The witness cannot vote. */
    record Refused(String reason) implements WitnessVote {}

    /**
     * Decides the vote. A witness keeps no state: once its VolumeGroup's status shows a later
     * epoch, no node of the member grants this one again, and the controller can rely on that.
     * Pure.
     *
     * @param stored the witness's VolumeGroup, read from its API server after the request arrived
     */
    static WitnessVote cast(
            Optional<VolumeGroup> stored, GroupName group, ClusterName primary, Epoch epoch) {
        if (stored.isEmpty() || !stored.get().spec().group().equals(group.toString())) {
            return new Refused("it has no VolumeGroup for " + group);
        }
        VolumeGroup.Spec spec = stored.get().spec();
        Epoch seen = stored.get().status().epochSeen();
        Epoch highest = seen.compareTo(spec.epoch()) > 0 ? seen : spec.epoch();
        if (highest.compareTo(epoch) > 0) {
            return new Superseded(highest);
        }
        if (spec.epoch().equals(epoch) && !spec.primary().equals(Optional.of(primary))) {
            return new Refused(primary + " is not the primary of epoch " + epoch);
        }
        return new Granted();
    }
}

package dev.portolan.model.volume;

import java.util.Optional;

/**
 * The node that owns a {@link VolumeGroup} in its member.
 *
 * @param address the address at which peers reach the agent; if empty, they use the member's
 *     gateway or the host of its API server
 * @param awaitingPod whether a new primary needs the workload's pod to mount the claims before it
 *     can restore them
 * @param unguarded the reason why the fence does not cover some pod that uses the claims; otherwise
 *     empty
 * @param writer the epoch in which this member last wrote the volumes
 * @param usedGenerations the highest number that an earlier host may have given to a snapshot
 * @param snapshots the way in which a primary on a real node takes snapshots
 */
public record VolumeGroupHost(
        String node,
        String address,
        boolean awaitingPod,
        String unguarded,
        Epoch writer,
        Generation usedGenerations,
        Optional<HostRequest> request,
        Optional<SnapshotReport> snapshots) {
    public static final VolumeGroupHost NONE = of("", "", false, "", Epoch.NONE);

    public VolumeGroupHost {
        node = node == null ? "" : node;
        address = address == null ? "" : address;
        unguarded = unguarded == null ? "" : unguarded;
        writer = writer == null ? Epoch.NONE : writer;
        usedGenerations = usedGenerations == null ? Generation.NONE : usedGenerations;
        request = request == null ? Optional.empty() : request;
        snapshots = snapshots == null ? Optional.empty() : snapshots;
    }

    /** Returns what a host reports about itself. */
    public static VolumeGroupHost of(
            String node, String address, boolean awaitingPod, String unguarded, Epoch writer) {
        return new VolumeGroupHost(
                node,
                address,
                awaitingPod,
                unguarded,
                writer,
                Generation.NONE,
                Optional.empty(),
                Optional.empty());
    }

    /** Returns this report together with what other nodes have written to the stored one. */
    public VolumeGroupHost mergedWith(VolumeGroupHost stored) {
        return new VolumeGroupHost(
                node,
                address,
                awaitingPod,
                unguarded.isEmpty()
                        ? stored.request().map(HostRequest::unguarded).orElse("")
                        : unguarded,
                writer,
                stored.usedGenerations(),
                stored.request(),
                snapshots);
    }

    public VolumeGroupHost withRequest(Optional<HostRequest> newRequest) {
        return new VolumeGroupHost(
                node,
                address,
                awaitingPod,
                unguarded,
                writer,
                usedGenerations,
                newRequest,
                snapshots);
    }

    public VolumeGroupHost withSnapshots(Optional<SnapshotReport> newSnapshots) {
        return new VolumeGroupHost(
                node,
                address,
                awaitingPod,
                unguarded,
                writer,
                usedGenerations,
                request,
                newSnapshots);
    }
}

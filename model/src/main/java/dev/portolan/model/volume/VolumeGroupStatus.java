package dev.portolan.model.volume;

import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Json;
import dev.portolan.model.volume.VolumeGroup.LeaseStatus;
import dev.portolan.model.volume.VolumeGroup.StepDown;
import dev.portolan.model.volume.VolumeGroup.TargetProgress;
import dev.portolan.model.volume.VolumeGroup.TrialResult;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state of a {@link VolumeGroup} that the member's agent reports.
 *
 * @param epochSeen the highest epoch that the agent has persisted; it rejects lower ones
 * @param writable whether the agent currently allows writes
 * @param generation the number of the latest complete snapshot in this member
 * @param cutTime the time at which the primary took that snapshot
 * @param claimBytes on a primary, the size that each claim requests now
 * @param sent on a primary, the latest generation that each target has acknowledged
 * @param receiverPort the port on which the agent receives snapshots
 * @param message the reason why the agent cannot perform its role; otherwise empty
 * @param generationEpoch the epoch in which that snapshot was taken
 * @param stepDown present once a demoted primary has stopped writing
 * @param witnessPort the port on which the agent votes on the primary's lease
 * @param divergences the unreplicated writes that this member kept when it lost the primary role
 * @param retained the generations to which this member can roll back
 */
public record VolumeGroupStatus(
        Epoch epochSeen,
        boolean writable,
        Generation generation,
        Optional<Instant> cutTime,
        boolean verified,
        SnapshotConsistency consistency,
        Map<String, Long> claimBytes,
        List<TargetProgress> sent,
        int receiverPort,
        String message,
        Epoch generationEpoch,
        Optional<StepDown> stepDown,
        int witnessPort,
        LeaseStatus lease,
        VolumeGroupHost host,
        List<Divergence> divergences,
        RestorePoint.Report retained,
        Optional<Obstacle> obstacle,
        TrialResult trial) {
    public static final VolumeGroupStatus EMPTY =
            new VolumeGroupStatus(
                    Epoch.NONE,
                    false,
                    Generation.NONE,
                    Optional.empty(),
                    false,
                    SnapshotConsistency.Crash,
                    Map.of(),
                    List.of(),
                    0,
                    "",
                    Epoch.NONE,
                    Optional.empty(),
                    0,
                    LeaseStatus.NONE,
                    VolumeGroupHost.NONE,
                    List.of(),
                    RestorePoint.Report.NONE,
                    Optional.empty(),
                    TrialResult.NONE);

    public VolumeGroupStatus {
        epochSeen = epochSeen == null ? Epoch.NONE : epochSeen;
        generation = generation == null ? Generation.NONE : generation;
        consistency = consistency == null ? SnapshotConsistency.Crash : consistency;
        claimBytes = Json.mapOrEmpty(claimBytes);
        sent = Json.listOrEmpty(sent);
        divergences = Json.listOrEmpty(divergences);
        retained = retained == null ? RestorePoint.Report.NONE : retained;
        message = message == null ? "" : message;
        trial = trial == null ? TrialResult.NONE : trial;
        generationEpoch = generationEpoch == null ? Epoch.NONE : generationEpoch;
        lease = lease == null ? LeaseStatus.NONE : lease;
        host = host == null ? VolumeGroupHost.NONE : host;
    }

    /**
     * Returns the address of a member's volume agent: the one that it reports, or else the member's
     * gateway, or else its API server's host.
     */
    public String agentAddress(MemberCluster member) {
        if (!host.address().isEmpty()) {
            return host.address();
        }
        return member.spec()
                .gateway()
                .map(Gateway::address)
                .orElseGet(() -> {
                    String server = URI.create(member.spec().endpoint()).getHost();
                    return server == null ? member.spec().endpoint() : server;
                });
    }

    public VolumeGroupStatus withFencing(
            Epoch newEpochSeen, boolean newWritable, Optional<StepDown> newStepDown) {
        return with(copy -> {
            copy.epochSeen = newEpochSeen;
            copy.writable = newWritable;
            copy.stepDown = newStepDown;
        });
    }

    public VolumeGroupStatus withGeneration(
            Epoch newGenerationEpoch,
            Generation newGeneration,
            Optional<Instant> newCutTime,
            boolean newVerified) {
        return with(copy -> {
            copy.generation = newGeneration;
            copy.cutTime = newCutTime;
            copy.verified = newVerified;
            copy.generationEpoch = newGenerationEpoch;
        });
    }

    public VolumeGroupStatus withTransfers(int newReceiverPort, List<TargetProgress> newSent) {
        return with(copy -> {
            copy.sent = newSent;
            copy.receiverPort = newReceiverPort;
        });
    }

    public VolumeGroupStatus withMessage(String newMessage) {
        return with(copy -> copy.message = newMessage);
    }

    public VolumeGroupStatus withWitnessPort(int newWitnessPort) {
        return with(copy -> copy.witnessPort = newWitnessPort);
    }

    public VolumeGroupStatus withLease(LeaseStatus newLease) {
        return with(copy -> copy.lease = newLease);
    }

    public VolumeGroupStatus withHost(VolumeGroupHost newHost) {
        return with(copy -> copy.host = newHost);
    }

    public VolumeGroupStatus withRetained(RestorePoint.Report newRetained) {
        return with(copy -> copy.retained = newRetained);
    }

    public VolumeGroupStatus withObstacle(Optional<Obstacle> newObstacle) {
        return with(copy -> copy.obstacle = newObstacle);
    }

    public VolumeGroupStatus withTrial(TrialResult newTrial) {
        return with(copy -> copy.trial = newTrial);
    }

    private VolumeGroupStatus with(Consumer<Copy> change) {
        var copy = new Copy(this);
        change.accept(copy);
        return new VolumeGroupStatus(
                copy.epochSeen,
                copy.writable,
                copy.generation,
                copy.cutTime,
                copy.verified,
                consistency,
                claimBytes,
                copy.sent,
                copy.receiverPort,
                copy.message,
                copy.generationEpoch,
                copy.stepDown,
                copy.witnessPort,
                copy.lease,
                copy.host,
                divergences,
                copy.retained,
                copy.obstacle,
                copy.trial);
    }

    /** The fields that a copy can change. */
    private static final class Copy {
        private Epoch epochSeen;
        private boolean writable;
        private Generation generation;
        private Optional<Instant> cutTime;
        private boolean verified;
        private List<TargetProgress> sent;
        private int receiverPort;
        private String message;
        private Epoch generationEpoch;
        private Optional<StepDown> stepDown;
        private int witnessPort;
        private LeaseStatus lease;
        private VolumeGroupHost host;
        private RestorePoint.Report retained;
        private Optional<Obstacle> obstacle;
        private TrialResult trial;

        Copy(VolumeGroupStatus status) {
            epochSeen = status.epochSeen;
            writable = status.writable;
            generation = status.generation;
            cutTime = status.cutTime;
            verified = status.verified;
            sent = status.sent;
            receiverPort = status.receiverPort;
            message = status.message;
            generationEpoch = status.generationEpoch;
            stepDown = status.stepDown;
            witnessPort = status.witnessPort;
            lease = status.lease;
            host = status.host;
            retained = status.retained;
            obstacle = status.obstacle;
            trial = status.trial;
        }
    }
}

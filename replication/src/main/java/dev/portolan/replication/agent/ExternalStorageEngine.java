package dev.portolan.replication.agent;

import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The engine for {@link ExternalStorage}. It promotes and demotes mirrored volumes through
 * csi-addons, and sends the replica only {@link MirrorRecords}. Each {@link MirrorPass} reads the
 * API server, so this class limits their rate.
 */
final class ExternalStorageEngine implements ReplicationEngine {

    private static final Duration MAX_IDLE_INTERVAL = Duration.ofSeconds(15);

    /** The state whose change starts a pass at once. */
    private record Trigger(Epoch epoch, AgentAction action, Optional<GenerationManifest> newest) {}

    private final GroupEnvironment environment;
    private final GroupParts parts;
    private final MirrorRecords records;

    private Optional<Trigger> lastTrigger = Optional.empty();
    private long lastPassNanos;
    private String message = "";

    /** The epoch in which the copy was last found usable; a later one may have deposed it. */
    private volatile Optional<Epoch> usableIn = Optional.empty();

    private volatile List<Divergence> divergences = List.of();

    ExternalStorageEngine(GroupEnvironment environment, GroupParts parts) {
        this.environment = environment;
        this.parts = parts;
        records = new MirrorRecords(parts.generations(), parts.directory());
    }

    @Override
    public String runNextAction(VolumeGroup volumeGroup) {
        VolumeGroup.Spec spec = volumeGroup.spec();
        EpochLedger ledger = parts.ledger().get();
        AgentAction action = ledger.nextAction(spec.promote());
        var trigger = new Trigger(ledger.epochSeen(), action, parts.generations().newest());
        long now = environment.nanos();
        if (!lastTrigger.equals(Optional.of(trigger))
                || now - lastPassNanos >= interval(spec, action).toNanos()) {
            lastTrigger = Optional.of(trigger);
            lastPassNanos = now;
            try {
                message = run(action, volumeGroup);
            } catch (ReplicationException e) {
                message = String.valueOf(e.getMessage());
                throw e;
            }
        }
        String failures =
                ledger.writer().equals(ledger.epochSeen())
                        ? parts.replicator().send(spec.sendTo(), ledger.epochSeen())
                        : "";
        return message.isEmpty() ? failures : message;
    }

    private Duration interval(VolumeGroup.Spec spec, AgentAction action) {
        return action instanceof AgentAction.ServeAsPrimary
                        || action instanceof AgentAction.ServeAsSecondary
                ? Duration.ofSeconds(
                        Math.clamp(spec.intervalSeconds(), 1, MAX_IDLE_INTERVAL.toSeconds()))
                : environment.options().pollInterval().multipliedBy(2);
    }

    private String run(AgentAction action, VolumeGroup volumeGroup) {
        var pass = new MirrorPass(environment, parts, records, volumeGroup);
        Epoch epoch = parts.ledger().get().epochSeen();
        if (parts.ledger().get().writer().equals(epoch)) {
            // The last report of a lost primary must not pass for that of a replica.
            usableIn = Optional.of(epoch).filter(_ -> action instanceof AgentAction.StepDown);
            divergences = List.of();
        }
        return switch (action) {
            case AgentAction.Wait(String reason) -> reason;
            case AgentAction.PromoteInPlace() -> pass.promoteInPlace();
            case AgentAction.PromoteFromSnapshot _ -> pass.takeOver();
            case AgentAction.ServeAsPrimary() -> pass.serveAsPrimary();
            case AgentAction.StepDown() -> pass.stepDown();
            case AgentAction.PreserveDivergence _, AgentAction.ServeAsSecondary _ -> {
                MirrorPass.Standby standby = pass.serveAsSecondary();
                usableIn = Optional.of(epoch).filter(_ -> standby.obstacle().isEmpty());
                divergences = standby.divergences();
                yield standby.obstacle().orElse("");
            }
        };
    }

    @Override
    public boolean hasUsableCopy() {
        return parts.generations().isVerified()
                && usableIn.equals(Optional.of(parts.ledger().get().epochSeen()));
    }

    @Override
    public Optional<Obstacle> obstacle(Epoch epoch) {
        // Only a writer's claims count: on a standby, this engine deletes claims itself.
        return parts.volumes().obstacle().filter(_ -> parts.ledger().get().isWriter());
    }

    @Override
    public VolumeGroup.TrialResult trialResult(String token) {
        // The storage promotes its own copy, so there is no restore to try.
        return new VolumeGroup.TrialResult(token, "", false);
    }

    @Override
    public List<Divergence> divergences() {
        return divergences;
    }

    @Override
    public RestorePoint.Report retained(Optional<Rollback> requested) {
        return RestorePoint.Report.NONE;
    }
}

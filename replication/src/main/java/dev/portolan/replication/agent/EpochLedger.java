package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Role;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationException;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A volume agent's persistent fencing state for one group of replicated volumes, written to {@code
 * ledger.json} before the agent acts on it. The epoch never decreases, and a member that stepped
 * down never writes in that epoch again.
 *
 * <p>The epoch is a fencing token that increases with each grant of the primary role, the right to
 * write. In a step-down, the primary stops writing on request and takes a final numbered snapshot
 * (generation).
 *
 * @param epochSeen the highest epoch seen in a spec or reported by a witness
 * @param primary the member to which the latest spec grants its epoch
 * @param role the role in that epoch; empty, which denies writes, until its spec arrives
 * @param writer the epoch in which this member last wrote the volumes, or {@link Epoch#NONE} if
 *     their content is obsolete
 * @param volumes the identity of the volume that holds those writes, by claim
 * @param stepDown the most recent completed step-down
 * @param terms the lease terms of a primary, with which it renews after a restart even if its API
 *     server is down
 */
@RecordBuilder
public record EpochLedger(
        String group,
        Namespace namespace,
        List<String> claims,
        Epoch epochSeen,
        Optional<ClusterName> primary,
        Optional<Role> role,
        Epoch writer,
        Map<String, String> volumes,
        Optional<VolumeGroup.StepDown> stepDown,
        Optional<LeaseTerms> terms)
        implements EpochLedgerBuilder.With {
    public EpochLedger {
        claims = List.copyOf(claims);
        writer = writer == null ? Epoch.NONE : writer;
        volumes = ImmutableCopy.of(volumes);
    }

    static EpochLedger initial(String group, Namespace namespace) {
        return new EpochLedger(
                group,
                namespace,
                List.of(),
                Epoch.NONE,
                Optional.empty(),
                Optional.empty(),
                Epoch.NONE,
                Map.of(),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * Returns the ledger of a node that becomes a group's host, from the status that the previous
     * host left.
     *
     * @throws ReplicationException if the spec is older than that status; the controller will
     *     replace it
     */
    static EpochLedger adopt(VolumeGroup group) {
        VolumeGroupStatus status = group.status();
        VolumeGroup.Spec spec = group.spec();
        if (spec.lease()
                .filter(offered -> offered.version() < status.lease().version())
                .isPresent()) {
            throw new ReplicationException("waiting for the current lease terms");
        }
        Optional<Role> role =
                status.stepDown()
                        .filter(done -> done.epoch().equals(status.epochSeen()))
                        .map(_ -> Role.Secondary);
        return new EpochLedger(
                        spec.group(),
                        group.namespace(),
                        spec.claims(),
                        status.epochSeen(),
                        Optional.empty(),
                        role,
                        status.host().writer(),
                        status.host().volumes(),
                        status.stepDown(),
                        Optional.empty())
                .applySpec(spec);
    }

    /**
     * Returns the ledger after applying a spec. Ignores a stale epoch. Within an epoch, the role
     * only advances from candidate to primary to secondary, and the terms only to a higher version.
     */
    EpochLedger applySpec(VolumeGroup.Spec spec) {
        int epochComparison = spec.epoch().compareTo(epochSeen);
        if (epochComparison < 0) {
            return this;
        }
        boolean sameEpoch = epochComparison == 0;
        Role nextRole =
                role.filter(current ->
                                sameEpoch
                                        && (current == Role.Secondary
                                                || spec.role() == Role.Candidate))
                        .orElse(spec.role());
        Optional<LeaseTerms> nextTerms =
                Stream.concat(terms.stream(), spec.lease().stream())
                        .filter(offered ->
                                nextRole == Role.Primary && offered.epoch().equals(spec.epoch()))
                        .max(Comparator.comparingLong(LeaseTerms::version));
        return with().claims(spec.claims())
                .epochSeen(spec.epoch())
                .primary(spec.primary())
                .role(Optional.of(nextRole))
                .terms(nextTerms)
                .build();
    }

    /**
     * Records a newer epoch that a witness reported. Writes stop at once, before that epoch's spec
     * arrives.
     */
    EpochLedger supersededBy(Epoch epoch) {
        return epoch.compareTo(epochSeen) <= 0
                ? this
                : with().epochSeen(epoch)
                        .primary(Optional.empty())
                        .role(Optional.empty())
                        .terms(Optional.empty())
                        .build();
    }

    /** Marks the local volumes as the authoritative content of the current epoch. */
    EpochLedger markAsWriter() {
        return withWriter(epochSeen);
    }

    /** Marks the content of the local volumes as obsolete. */
    EpochLedger clearWriter() {
        return with().writer(Epoch.NONE).volumes(Map.of()).build();
    }

    EpochLedger withStepDown(Generation finalGeneration) {
        return withStepDown(Optional.of(new VolumeGroup.StepDown(epochSeen, finalGeneration)));
    }

    /**
     * Confirms the step-down of a new primary that has not written. It takes no snapshot: its final
     * generation is the one from which it would have started.
     */
    EpochLedger withStepDownIfUnwritten(VolumeGroup.Spec spec, ClusterName self) {
        boolean asked =
                spec.epoch().equals(epochSeen)
                        && spec.primary().equals(Optional.of(self))
                        && role.equals(Optional.of(Role.Secondary));
        return (asked && writer.equals(Epoch.NONE))
                ? spec.promote().map(this::withStepDown).orElse(this)
                : this;
    }

    boolean hasSteppedDown() {
        return stepDown.map(completed -> completed.epoch().equals(epochSeen)).orElse(false);
    }

    /**
     * Returns true if this member stepped down in the previous epoch and the new history includes
     * its final generation.
     *
     * @param floor the generation from which the new primary starts
     */
    boolean handedOverCleanly(Generation floor) {
        return stepDown.map(completed ->
                        completed.epoch().equals(writer)
                                && writer.next().equals(epochSeen)
                                && completed.generation().compareTo(floor) <= 0)
                .orElse(false);
    }

    /** Returns true if this member may write while it holds a valid lease. */
    boolean isWriter() {
        return role.equals(Optional.of(Role.Primary))
                && writer.equals(epochSeen)
                && !epochSeen.equals(Epoch.NONE);
    }

    /**
     * Returns the agent's next action. A secondary that wrote in the current epoch was asked to
     * step down. One that wrote in an earlier epoch has been replaced, and must first save any
     * unreplicated writes.
     *
     * @param promote the generation that a new primary starts from
     */
    AgentAction nextAction(Optional<Generation> promote) {
        if (role.isEmpty()) {
            return new AgentAction.Wait("waiting for the VolumeGroup spec of epoch " + epochSeen);
        }
        return switch (role.get()) {
            case Primary -> nextPrimaryAction(promote);
            case Candidate -> new AgentAction.Wait("waiting until earlier primaries are fenced");
            case Secondary -> {
                if (writer.equals(Epoch.NONE)) {
                    yield new AgentAction.ServeAsSecondary();
                }
                yield writer.equals(epochSeen)
                        ? new AgentAction.StepDown()
                        : new AgentAction.PreserveDivergence(writer);
            }
        };
    }

    private AgentAction nextPrimaryAction(Optional<Generation> promote) {
        if (writer.equals(epochSeen)) {
            return new AgentAction.ServeAsPrimary();
        }
        if (writer.next().equals(epochSeen)) {
            // This is the first primary or the previous one, so the local volumes are up to date.
            return new AgentAction.PromoteInPlace();
        }
        return promote.<AgentAction>map(AgentAction.PromoteFromSnapshot::new)
                // Only a grant to the member that runs the workload names no generation.
                .orElseGet(AgentAction.PromoteInPlace::new);
    }
}

package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup.Role;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a group's {@link EpochLedger} and persists each change before the write gate acts on it.
 * Updates require the lock of the {@link GroupAgent}; reads are safe from any thread.
 *
 * <p>The ledger records this member's role for a group of replicated volumes, and the highest
 * fencing token (epoch) that it has seen. The gate uses it to permit or deny pods' writes, so a
 * restart must never bring back an older ledger.
 */
final class DurableLedger {
    private static final Logger LOG = LoggerFactory.getLogger(DurableLedger.class);

    private final ClusterName self;
    private final GroupName group;
    private final LedgerFile file;
    private final GroupWriteGate gate;
    private final MemberWriteGate memberGate;
    private final PodFence pods;

    DurableLedger(
            GroupEnvironment environment, GroupName group, LedgerFile file, GroupWriteGate gate) {
        pods = environment.ports().node().pods();
        self = environment.self();
        this.group = group;
        this.file = file;
        this.gate = gate;
        memberGate = environment.gate();
        memberGate.register(get(), gate);
    }

    EpochLedger get() {
        return gate.fence().ledger();
    }

    /** Persists and activates a ledger. Writes are frozen until it is durable. */
    void update(EpochLedger next) {
        if (next.equals(get())) {
            return;
        }
        // The fsync runs outside gate.update, where it would delay lease renewals.
        try (var _ = gate.pauseWrites()) {
            if (get().isWriter() && !next.isWriter()) {
                // The controller takes the new ledger as proof that no pod writes any more.
                pods.stop(GroupClaims.of(get()));
            }
            file.write(next);
            gate.update(fence -> fence.withLedger(next));
        }
        memberGate.register(next, gate);
        LOG.info(
                "event=ledger member={} group={} epoch={} role={} writer={}",
                self,
                group,
                next.epochSeen(),
                next.role().map(Role::name).orElse("none"),
                next.writer());
    }
}

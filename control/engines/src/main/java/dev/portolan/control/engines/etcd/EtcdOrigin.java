package dev.portolan.control.engines.etcd;

import java.util.Optional;
import java.util.UUID;

/**
 * The marks of the etcd in which the log was written, stored as JSON. They reveal a restored etcd
 * even to a node that has just started and remembers nothing.
 *
 * @param history a random ID that changes with every restore that a node notices
 * @param clusterId changes if the restored etcd has another token or other peer URLs
 * @param raftLead a lower bound of etcd's Raft index minus its revision. That difference never
 *     falls, because each revision takes a Raft entry. A restore keeps the revision, but starts a
 *     new Raft log.
 */
record EtcdOrigin(String history, long clusterId, long raftLead) {
    private static final long UNKNOWN_LEAD = Long.MIN_VALUE;

    /**
     * The origin key at one time.
     *
     * @param history empty if the key is missing or describes another etcd
     * @param modRevision 0 if the key is missing
     */
    record Reading(Optional<String> history, long modRevision) {}

    /** Describes the connected etcd, for a new history. */
    static EtcdOrigin measure(EtcdConnection etcd, EtcdKeys keys) {
        // The index is read first and the revision second, so that the lead is not overestimated.
        Optional<EtcdConnection.RaftStatus> raft = etcd.raftStatus();
        EtcdConnection.Result now = etcd.get(keys.origin());
        return new EtcdOrigin(
                UUID.randomUUID().toString(),
                now.clusterId(),
                raft.map(status -> status.raftIndex() - now.revision()).orElse(UNKNOWN_LEAD));
    }

    /** Compares the stored origin with the connected etcd. */
    static Reading check(EtcdConnection etcd, EtcdKeys keys) {
        EtcdConnection.Result now = etcd.get(keys.origin());
        return new Reading(
                now.first()
                        .map(value -> value.json(EtcdOrigin.class))
                        .filter(origin ->
                                origin.clusterId == now.clusterId()
                                        && !origin.hasLostLead(etcd, now))
                        .map(EtcdOrigin::history),
                now.first().map(EtcdValue::modRevision).orElse(0L));
    }

    /** Behind a load balancer, another member may answer, whose index proves nothing. */
    private boolean hasLostLead(EtcdConnection etcd, EtcdConnection.Result earlierRead) {
        return etcd.raftStatus()
                .filter(status -> status.memberId() == earlierRead.memberId())
                .filter(status -> status.raftIndex() - earlierRead.revision() < raftLead)
                .isPresent();
    }
}

package dev.portolan.control.raft;

/**
 * A pending ReadIndex request. The read may be served once a quorum has responded, in the same
 * term, to requests that the leader sent after the read started.
 *
 * @param commitPosition the last committed entry when the read started
 * @param sequence the sequence number of the leader's last request to any follower before the read
 */
public record ReadState(LogPosition commitPosition, long term, long sequence) {}

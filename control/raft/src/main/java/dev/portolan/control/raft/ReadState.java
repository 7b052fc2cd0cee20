package dev.portolan.control.raft;

/**
 * A pending ReadIndex request.
 *
 * @param commitPosition the last committed entry when the read started
 * @param sequence the sequence number of the last request sent before the read
 */
public record ReadState(LogPosition commitPosition, long term, long sequence) {}

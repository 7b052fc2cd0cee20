package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.ArrayList;
import java.util.List;

/** A buffer for outbound messages, drained by each {@link Raft#tick}. Not thread-safe. */
final class RaftOutbox {
    private final List<OutboundMessage> immediate = new ArrayList<>();

    /** Acknowledgements that may be sent only once the log is durable. */
    private final List<OutboundMessage> afterSync = new ArrayList<>();

    void send(NodeName to, RaftMessage message) {
        immediate.add(new OutboundMessage(to, message));
    }

    void sendAfterSync(NodeName to, RaftMessage message) {
        afterSync.add(new OutboundMessage(to, message));
    }

    /**
     * Drops the unsent acknowledgements when the term changes, because their entries may be
     * truncated.
     */
    void discardAfterSync() {
        afterSync.clear();
    }

    void clear() {
        immediate.clear();
        afterSync.clear();
    }

    /** Removes and returns all buffered messages. */
    ReadyMessages drain() {
        ReadyMessages ready = new ReadyMessages(immediate, afterSync);
        clear();
        return ready;
    }
}

package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.ArrayList;
import java.util.List;

/**
 * A buffer for outbound messages, drained by each {@link Raft#turn}. Not thread-safe.
 */
final class Letters {
    private final List<Letter> letters = new ArrayList<>();

    /**
 * Acknowledgements that may be sent only once the log is durable.
 */
    private final List<Letter> promises = new ArrayList<>();

    void send(NodeName to, Message message) {
        letters.add(new Letter(to, message));
    }

    void promise(NodeName to, Message message) {
        promises.add(new Letter(to, message));
    }

    /**
 * Drops the unsent acknowledgements when the term changes, because their entries may be truncated.
 */
    void withdrawPromises() {
        promises.clear();
    }

    void clear() {
        letters.clear();
        promises.clear();
    }

    /**
 * Removes and returns all buffered messages.
 */
    Outbox take() {
        Outbox outbox = new Outbox(letters, promises);
        clear();
        return outbox;
    }
}

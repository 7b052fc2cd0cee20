package dev.portolan.control.raft;

import java.util.List;

/**
 * The messages that the driver must send after {@link Raft#turn}.
 * @param now messages to send right away
 * @param onceForced messages to send only after the log has been synced
 */
public record Outbox(List<Letter> now, List<Letter> onceForced) {
    public Outbox {
        now = List.copyOf(now);
        onceForced = List.copyOf(onceForced);
    }
}

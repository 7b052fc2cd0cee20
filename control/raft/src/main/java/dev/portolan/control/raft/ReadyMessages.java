package dev.portolan.control.raft;

import java.util.List;

/**
 * The messages that the driver must send after {@link Raft#tick}.
 *
 * @param immediate messages to send right away
 * @param afterSync messages to send only after the log has been synced
 */
public record ReadyMessages(List<OutboundMessage> immediate, List<OutboundMessage> afterSync) {
    public ReadyMessages {
        immediate = List.copyOf(immediate);
        afterSync = List.copyOf(afterSync);
    }
}

package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.log.LogFormat;

import java.util.Optional;
import java.util.Set;

/**
 * The options of one {@code dnstap} directive.
 * @param full whether to include the DNS messages in wire format
 * @param queue the maximum number of exchanges waiting to be sent
 * @param identity this server's name in dnstap messages
 * @param extra the format of each message's {@code extra} field
 */
record TapSettings(
        Collector collector,
        boolean full,
        int queue,
        String identity,
        String version,
        Optional<LogFormat> extra,
        Set<MessageType> types) {
    TapSettings {
        types = Set.copyOf(types);
    }
}

package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.dnstap.proto.Message;
import dev.portolan.dns.plugin.log.QueryLogFormat;

import java.util.Optional;
import java.util.Set;

/**
 * The options of one {@code dnstap} directive.
 *
 * @param full whether to include the DNS messages in wire format
 * @param queueCapacity the maximum number of exchanges waiting to be sent
 * @param identity this server's name in dnstap messages
 * @param extra the format of each message's {@code extra} field
 */
record DnstapSettings(
        DnstapCollector collector,
        boolean full,
        int queueCapacity,
        String identity,
        String version,
        Optional<QueryLogFormat> extra,
        Set<Message.Type> types) {
    DnstapSettings {
        types = Set.copyOf(types);
    }
}

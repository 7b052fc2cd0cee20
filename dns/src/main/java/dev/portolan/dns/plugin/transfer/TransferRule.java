package dev.portolan.dns.plugin.transfer;

import dev.portolan.discovery.Cidr;
import dev.portolan.dns.wire.DomainName;

import org.xbill.DNS.TSIG;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * A parsed {@code transfer} directive: the clients that may transfer some zones, and the secondaries to notify.
 * @param toAll whether every client is allowed ({@code to *})
 * @param from the local address from which NOTIFY messages are sent
 * @param key the TSIG key that signs NOTIFY messages
 */
record TransferRule(
        List<DomainName> zones,
        boolean toAll,
        List<Cidr> to,
        List<InetSocketAddress> notified,
        Optional<InetAddress> from,
        Optional<TSIG> key) {
    TransferRule {
        zones = List.copyOf(zones);
        to = List.copyOf(to);
        notified = List.copyOf(notified);
    }

    /**
 * Returns the label count of the longest zone that contains the name, or -1 if none does.
 */
    int match(DomainName name) {
        int longest = -1;
        for (DomainName zone : zones) {
            if (name.isWithin(zone)) {
                longest = Math.max(longest, zone.labelCount());
            }
        }
        return longest;
    }

    boolean allows(InetAddress client) {
        byte[] address = client.getAddress();
        return toAll || to.stream().anyMatch(network -> network.contains(address));
    }
}

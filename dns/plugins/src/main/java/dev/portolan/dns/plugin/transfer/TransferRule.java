package dev.portolan.dns.plugin.transfer;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.wire.DomainName;

import org.xbill.DNS.TSIG;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * A parsed {@code transfer} directive: the clients that may transfer some zones, and the
 * secondaries to notify.
 *
 * @param allowsAll whether every client is allowed ({@code to *})
 * @param notifySource the local address from which NOTIFY messages are sent
 * @param key the TSIG key that signs NOTIFY messages
 */
record TransferRule(
        List<DomainName> zones,
        boolean allowsAll,
        List<Cidr> allowedNetworks,
        List<InetSocketAddress> notifyTargets,
        Optional<InetAddress> notifySource,
        Optional<TSIG> key) {
    TransferRule {
        zones = List.copyOf(zones);
        allowedNetworks = List.copyOf(allowedNetworks);
        notifyTargets = List.copyOf(notifyTargets);
    }

    /** Returns the label count of the longest zone that contains the name, or -1 if none does. */
    int longestMatch(DomainName name) {
        return name.closestZone(zones).map(DomainName::labelCount).orElse(-1);
    }

    boolean allows(InetAddress client) {
        byte[] address = client.getAddress();
        return allowsAll || allowedNetworks.stream().anyMatch(network -> network.contains(address));
    }
}

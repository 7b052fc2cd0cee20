package dev.portolan.dns;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.dns.server.UdpSettings;
import dev.portolan.model.cluster.ClusterName;

import java.util.Optional;

/**
 * The DNS server settings that are not part of the Corefile.
 *
 * @param dnsPort the port for server blocks whose key has none
 * @param host the listen address for server blocks without {@code bind}; empty for all addresses
 * @param near the member cluster closest to this node, if any; its measured latencies apply to
 *     clients outside all members
 * @param udp the protection against UDP queries with a spoofed source address
 * @param slowStart the traffic ramp-up for a member cluster that has just recovered or started to
 *     serve
 */
public record DnsOptions(
        int dnsPort,
        String host,
        Optional<ClusterName> near,
        UdpSettings udp,
        SlowStart slowStart) {
    public static final DnsOptions DEFAULT = new DnsOptions(53, "", Optional.empty());

    /** Creates options without UDP protection, as in CoreDNS. */
    public DnsOptions(int dnsPort, String host, Optional<ClusterName> near) {
        this(dnsPort, host, near, UdpSettings.DEFAULT);
    }

    /** Creates options with the default slow start. */
    public DnsOptions(int dnsPort, String host, Optional<ClusterName> near, UdpSettings udp) {
        this(dnsPort, host, near, udp, SlowStart.DEFAULT);
    }

    public DnsOptions {
        if (dnsPort < 0 || dnsPort > 65_535) {
            throw new IllegalArgumentException(
                    "the DNS port must be from 0 to 65535, not " + dnsPort);
        }
    }

    ClientLocation externalClientLocation() {
        return new ClientLocation.Outside(near);
    }
}

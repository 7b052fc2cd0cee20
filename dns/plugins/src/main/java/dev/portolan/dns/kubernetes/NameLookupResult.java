package dev.portolan.dns.kubernetes;

import java.net.InetAddress;
import java.util.List;

/** The result of looking up a name in a cluster zone, before it is converted to records. */
sealed interface NameLookupResult {
    NameLookupResult NXDOMAIN = new NxDomain();
    NameLookupResult NO_DATA = new Targets(List.of());

    /** The name does not exist. */
    record NxDomain() implements NameLookupResult {}

    /** The name exists and resolves to these targets. An empty list means NODATA. */
    record Targets(List<Target> targets) implements NameLookupResult {
        public Targets {
            targets = List.copyOf(targets);
        }
    }

    /**
     * The name belongs to an ExternalName service.
     *
     * @param name the CNAME target
     */
    record Alias(String name) implements NameLookupResult {}

    /**
     * An address and port that a name resolves to.
     *
     * @param labels the SRV target name, relative to the zone
     * @param port the port for SRV records, or -1 if there is none
     */
    record Target(List<String> labels, InetAddress address, int port) {}
}

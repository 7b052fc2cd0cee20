package dev.portolan.dns;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.model.net.HostPort;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The default Corefile, used if the settings specify none. Serves {@code clusterset.local},
 * GlobalNames, health, readiness and metrics. A GlobalName is an object that publishes a service in
 * one of the operator's own zones.
 *
 * @param listen the address for DNS over UDP and TCP
 * @param health the address for {@code /health}
 * @param ready the address for {@code /ready}
 * @param metrics the address for {@code /metrics}
 */
public record BuiltInCorefile(HostPort listen, HostPort health, HostPort ready, HostPort metrics) {
    /**
     * Returns the Corefile; {@code listen} must be a literal address.
     *
     * @param globalZones the zones in which GlobalNames are answered
     */
    public Corefile corefile(List<String> globalZones) {
        String clusterSet =
                """
                clusterset.local:%d in-addr.arpa:%d ip6.arpa:%d {
                    bind %s
                    errors
                    health %s
                    ready %s
                    prometheus %s
                    portolan clusterset.local in-addr.arpa ip6.arpa
                }
                """
                        .formatted(
                                listen.port(),
                                listen.port(),
                                listen.port(),
                                listen.host(),
                                health,
                                ready,
                                metrics);
        return Corefile.parse(
                clusterSet
                        + globalZones.stream()
                                .map(this::globalZoneBlock)
                                .collect(Collectors.joining()));
    }

    private String globalZoneBlock(String zone) {
        return """
        %s:%d {
            bind %s
            errors
            prometheus %s
            globalname
        }
        """
                .formatted(zone, listen.port(), listen.host(), metrics);
    }
}

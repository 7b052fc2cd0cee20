package dev.portolan.dns.kubernetes;

import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.IndexedObject.ServiceKind;
import dev.portolan.dns.kubernetes.NameLookupResult.Target;
import dev.portolan.dns.kubernetes.TargetRecordFactory.Host;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The addresses and ports at which clients outside the cluster reach a service.
 *
 * @param hosts the load balancers that have a host name instead of an IP
 */
record ExternalTargets(List<Target> targets, List<Host> hosts) {
    ExternalTargets {
        targets = List.copyOf(targets);
        hosts = List.copyOf(hosts);
    }

    /**
     * Returns the service's targets that match a query name.
     *
     * @param labels the labels below the zone, leftmost first
     * @param headless whether to expose endpoint addresses
     */
    static ExternalTargets of(
            Service service, List<String> labels, ClusterNameLookup lookup, boolean headless) {
        List<String> internalLabels = new ArrayList<>(labels);
        internalLabels.add("svc");
        ClusterQueryName queryName =
                ClusterQueryName.parse(
                                internalLabels, new ClusterQueryName.NamingScheme(false, false))
                        .orElseThrow();
        boolean byEndpoint =
                service.kind() == ServiceKind.HEADLESS || !queryName.endpoint().isEmpty();
        if (byEndpoint) {
            return headless && service.externalAddresses().isEmpty()
                    ? fromEndpoints(service, queryName, lookup)
                    : new ExternalTargets(List.of(), List.of());
        }
        return fromExternalAddresses(service, queryName);
    }

    private static ExternalTargets fromExternalAddresses(
            Service service, ClusterQueryName queryName) {
        List<String> labels = List.of(service.key().name(), service.key().namespace().name());
        List<Target> targets = new ArrayList<>();
        List<Host> hosts = new ArrayList<>();
        for (ServicePort port : service.ports()) {
            if (ClusterNameLookup.matchesPort(queryName, port)
                    && targets.size() + hosts.size() < ClusterNameLookup.MAX_SRV_TARGETS) {
                for (String text : service.externalAddresses()) {
                    Optional<InetAddress> address = ClusterIpParser.parse(text);
                    if (address.isPresent()) {
                        targets.add(new Target(labels, address.get(), port.port()));
                    } else {
                        hosts.add(new Host(DomainName.parse(text), port.port()));
                    }
                }
            }
        }
        return new ExternalTargets(targets, hosts);
    }

    private static ExternalTargets fromEndpoints(
            Service service, ClusterQueryName queryName, ClusterNameLookup lookup) {
        List<Target> targets =
                lookup.findEndpoints(queryName, service.name(), false)
                                instanceof NameLookupResult.Targets found
                        ? found.targets().stream().map(ExternalTargets::withoutSvcLabel).toList()
                        : List.of();
        return new ExternalTargets(targets, List.of());
    }

    /** Removes the trailing {@code svc} label, which external names do not have. */
    private static Target withoutSvcLabel(Target target) {
        List<String> labels = target.labels();
        return new Target(labels.subList(0, labels.size() - 1), target.address(), target.port());
    }

    boolean isEmpty() {
        return targets.isEmpty() && hosts.isEmpty();
    }
}

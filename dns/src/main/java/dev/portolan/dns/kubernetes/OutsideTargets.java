package dev.portolan.dns.kubernetes;

import dev.portolan.dns.kubernetes.ClusterObject.Reach;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
import dev.portolan.dns.kubernetes.Finding.Target;
import dev.portolan.dns.kubernetes.ServiceRecords.Host;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The addresses and ports at which clients outside the cluster reach a service.
 * @param hosts the load balancers that have a host name instead of an IP
 */
record OutsideTargets(List<Target> targets, List<Host> hosts) {
    OutsideTargets {
        targets = List.copyOf(targets);
        hosts = List.copyOf(hosts);
    }

    /**
 * Returns the service's targets that match a query name.
 * @param labels the labels below the zone, leftmost first
 * @param headless whether to expose endpoint addresses
 */
    static OutsideTargets of(
            Service service, List<String> labels, Finder finder, boolean headless) {
        List<String> inside = new ArrayList<>(labels);
        inside.add("svc");
        AskedName asked = AskedName.parse(inside, new AskedName.Scheme(false, false)).orElseThrow();
        boolean byEndpoint = service.reach() == Reach.HEADLESS || !asked.endpoint().isEmpty();
        if (byEndpoint) {
            return headless && service.outside().isEmpty()
                    ? endpoints(service, asked, finder)
                    : new OutsideTargets(List.of(), List.of());
        }
        return addresses(service, asked);
    }

    private static OutsideTargets addresses(Service service, AskedName asked) {
        List<String> labels = List.of(service.key().name(), service.key().namespace().name());
        List<Target> targets = new ArrayList<>();
        List<Host> hosts = new ArrayList<>();
        for (ServicePort port : service.ports()) {
            if (Finder.matches(asked, port)) {
                for (String text : service.outside()) {
                    Optional<InetAddress> address = IpText.parse(text);
                    if (address.isPresent()) {
                        targets.add(new Target(labels, address.get(), port.port()));
                    } else {
                        hosts.add(new Host(DomainName.parse(text), port.port()));
                    }
                }
            }
        }
        return new OutsideTargets(targets, hosts);
    }

    private static OutsideTargets endpoints(Service service, AskedName asked, Finder finder) {
        List<Target> targets =
                finder.endpoints(asked, service.name(), false) instanceof Finding.Targets found
                        ? found.targets().stream().map(OutsideTargets::withoutKind).toList()
                        : List.of();
        return new OutsideTargets(targets, List.of());
    }

    /**
 * Removes the trailing {@code svc} label, which external names do not have.
 */
    private static Target withoutKind(Target inside) {
        List<String> labels = inside.labels();
        return new Target(labels.subList(0, labels.size() - 1), inside.address(), inside.port());
    }

    boolean isEmpty() {
        return targets.isEmpty() && hosts.isEmpty();
    }
}

package dev.portolan.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The checks of a Service's ports, type and addresses, and of its endpoints. */
final class ServiceChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "servicePorts",
                    ServiceChecks::ports,
                    "serviceType",
                    ServiceChecks::type,
                    "clusterIps",
                    ServiceChecks::clusterIps,
                    "externalIp",
                    ServiceChecks::externalIp,
                    "portNames",
                    ServiceChecks::portNames,
                    "sourceRanges",
                    ServiceChecks::sourceRanges,
                    "serviceWarnings",
                    ServiceChecks::warnings);

    private ServiceChecks() {}

    private static void ports(Field spec) {
        Field ports = spec.get("ports");
        if (ports.isEmpty() && !isHeadless(spec) && !spec.get("type").is("ExternalName")) {
            ports.required("");
        }
        portNames(spec);
        ValueRules.repeated(ports, "name").forEach(Field::duplicate);
        Set<String> numbers = new HashSet<>();
        Set<String> nodePorts = new HashSet<>();
        for (Field port : ports.items()) {
            String protocol = "/" + port.get("protocol").text();

            if (!numbers.add(port.get("port").text() + protocol)) {
                port.duplicate();
            }
            Field nodePort = port.get("nodePort");
            if (nodePort.isPresent()) {
                if (spec.get("type").is("ClusterIP")) {
                    nodePort.forbidden("may not be used when `type` is 'ClusterIP'");
                } else {
                    ValueRules.port(nodePort);
                }
                if (!nodePorts.add(nodePort.text() + protocol)) {
                    nodePort.duplicate();
                }
            }
        }
    }

    private static void portNames(Field parent) {
        List<Field> ports = parent.get("ports").items();
        for (Field port : ports) {
            if (ports.size() > 1 && !port.has("name")) {
                port.get("name").required("");
            }
        }
    }

    private static void type(Field spec) {
        Field type = spec.get("type");
        Field policy = spec.get("externalTrafficPolicy");
        boolean isExternal =
                type.is("LoadBalancer")
                        || type.is("NodePort")
                        || (type.is("ClusterIP") && spec.has("externalIPs"));
        if (isExternal) {
            ValueRules.oneOfValues(policy, List.of("Cluster", "Local"));
        } else if (policy.isPresent()) {
            policy.invalid("may only be set for externally-accessible services");
        }
        Field healthCheck = spec.get("healthCheckNodePort");
        if (healthCheck.isPresent()) {
            if (type.is("LoadBalancer") && policy.is("Local")) {
                ValueRules.port(healthCheck);
            } else {
                healthCheck.invalid(
                        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy`"
                                + " is 'Local'");
            }
        }
        if (type.is("LoadBalancer")
                && !type.isChanged()
                && spec.get("loadBalancerClass").isChanged()) {
            spec.get("loadBalancerClass").invalid("may not change once set");
        }
    }

    private static void clusterIps(Field spec) {
        Field address = spec.get("clusterIP");
        Field addresses = spec.get("clusterIPs");
        Field type = spec.get("type");
        if (type.is("ExternalName")) {
            if (address.isPresent() || addresses.isPresent()) {
                addresses.forbidden("may not be set for ExternalName services");
            }
            return;
        }
        Field primary = address.at(addresses.item(0));
        if (address.isChanged() && !address.old().isMissingNode()) {
            primary.invalid("may not change once set");
        } else if (addresses.isPresent() && !addresses.item(0).is(address.text())) {
            addresses.invalid("first value must match `clusterIP`");
        }
        if (!isHeadless(spec)) {
            addresses.items().forEach(TextFormat.IP::check);
        } else if (type.is("LoadBalancer") || type.is("NodePort")) {
            primary.invalid("may not be set to 'None' for " + type.text() + " services");
        }
    }

    private static void externalIp(Field ip) {
        TextFormat.IP.check(ip);
        IpPrefix.ofAddress(ip.text())
                .map(IpPrefix::address)
                .filter(address ->
                        address.isAnyLocalAddress()
                                || address.isLoopbackAddress()
                                || address.isLinkLocalAddress()
                                || address.isMCLinkLocal())
                .ifPresent(_ -> ip.invalid("may not be unspecified, loopback or link-local"));
    }

    private static void sourceRanges(Field ranges) {
        for (Field range : ranges.at(ranges.parent().get("LoadBalancerSourceRanges")).items()) {
            TextFormat.CIDR.check(range.withText(range.text().strip()));
        }
    }

    private static void warnings(Field spec) {
        if (isHeadless(spec)) {
            if (spec.has("loadBalancerIP")) {
                spec.warnPlainly("spec.loadBalancerIP is ignored for headless services");
            }
            if (spec.has("externalIPs")) {
                spec.warnPlainly("spec.externalIPs is ignored for headless services");
            }
            if (!spec.get("sessionAffinity").is("None")) {
                spec.warnPlainly("spec.SessionAffinity is ignored for headless services");
            }
        }
        boolean isAlias = spec.get("type").is("ExternalName");
        if (isAlias && spec.has("externalIPs")) {
            spec.warnPlainly("spec.externalIPs is ignored when spec.type is \"ExternalName\"");
        } else if (!isAlias && spec.has("externalName")) {
            spec.warnPlainly("spec.externalName is ignored when spec.type is not \"ExternalName\"");
        }
    }

    private static boolean isHeadless(Field spec) {
        return spec.get("clusterIP").is("None");
    }
}

package dev.portolan.api.validation;

import java.util.Map;
import java.util.regex.Pattern;

/** The checks of Ingresses and NetworkPolicies. */
final class NetworkChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "ingressRoutes", NetworkChecks::ingressRoutes,
                    "ingressHost", NetworkChecks::ingressHost,
                    "ingressPath", NetworkChecks::ingressPath,
                    "ingressBackend", NetworkChecks::ingressBackend,
                    "portRange", NetworkChecks::portRange,
                    "networkPeer", NetworkChecks::networkPeer,
                    "ipBlock", NetworkChecks::ipBlock);

    private static final String CLASS_ANNOTATION = "kubernetes.io/ingress.class";
    private static final Pattern AMBIGUOUS_PATH = Pattern.compile("//|/\\.\\.?(/|$)|%2[fF]");

    private NetworkChecks() {}

    private static void ingressRoutes(Field spec) {
        if (!spec.has("rules") && !spec.has("defaultBackend")) {
            spec.invalid("either `defaultBackend` or `rules` must be specified");
        }
        Field annotation = spec.root().get("metadata.annotations").key(CLASS_ANNOTATION);
        if (!annotation.isPresent() || spec.isUpdate()) {
            return;
        }
        if (!spec.has("ingressClassName")) {
            spec.warnPlainly(
                    "annotation \""
                            + CLASS_ANNOTATION
                            + "\" is deprecated, please use 'spec.ingressClassName' instead");
        } else if (!spec.get("ingressClassName").is(annotation.text())) {
            annotation
                    .at(spec.root().get("annotations." + CLASS_ANNOTATION))
                    .invalid("must match `ingressClassName` when both are specified");
        }
    }

    private static void ingressHost(Field host) {
        if (TextFormat.IP.matches(host.text())) {
            host.invalid("must be a DNS name, not an IP address");
        }
        TextFormat.WILDCARD_HOST.check(host);
    }

    private static void ingressPath(Field rule) {
        Field path = rule.get("path");
        Field type = rule.get("pathType");
        if (type.isPresent()) {
            ingressBackend(rule.get("backend"));
        }
        boolean isStandard = type.is("Exact") || type.is("Prefix");
        if (isStandard || (type.is("ImplementationSpecific") && path.isPresent())) {
            TextFormat.ABSOLUTE_PATH.check(path);
        }
        if (isStandard && AMBIGUOUS_PATH.matcher(path.text()).find()) {
            path.invalid("must not contain '//', '%2f', or the segments '.' and '..'");
        }
    }

    private static void ingressBackend(Field backend) {
        if (backend.has("service") == backend.has("resource")) {
            backend.invalid("exactly one of a resource and a service backend is required");
            return;
        }
        Field service = backend.get("service");
        if (!service.isPresent()) {
            TextFormat.PATH_SEGMENT.check(backend.get("resource.kind"));
            TextFormat.PATH_SEGMENT.check(backend.get("resource.name"));
            Rule.ifPresent(TextFormat.SUBDOMAIN::check).check(backend.get("resource.apiGroup"));
            return;
        }
        if (service.get("name").isEmpty()) {
            service.get("name").required("");
        } else {
            TextFormat.SERVICE_NAME.check(service.get("name"));
        }
        Field port = service.get("port");
        if (port.has("name") && port.has("number")) {
            backend.invalid("cannot set both port name & port number");
        } else if (port.has("name")) {
            TextFormat.PORT_NAME.check(port.get("name"));
        } else if (port.has("number")) {
            ValueRules.port(port.get("number"));
        } else {
            backend.required("port name or number is required");
        }
    }

    private static void portRange(Field rule) {
        Field end = rule.get("endPort");
        if (!end.isPresent()) {
            return;
        }
        if (!rule.get("port").value().isNumber()) {
            end.invalid("may only be specified when `port` is a number");
        } else {
            ValueRules.atLeast(end, rule.get("port").number());
            ValueRules.port(end);
        }
    }

    private static void networkPeer(Field peer) {
        if (peer.value().isEmpty()) {
            peer.required("must specify a peer");
        } else if (peer.has("ipBlock") && peer.value().size() > 1) {
            peer.forbidden("may not specify both ipBlock and another peer");
        }
    }

    private static void ipBlock(Field block) {
        Field cidr = block.get("cidr");
        if (!cidr.isEmpty()) {
            TextFormat.CIDR.check(cidr);
        }
        IpPrefix.parse(cidr.text())
                .ifPresent(range -> {
                    for (Field exception : block.get("except").items()) {
                        if (IpPrefix.parse(exception.text())
                                .filter(range::strictlyContains)
                                .isEmpty()) {
                            exception.invalid("must be a strict subset of `cidr`");
                        }
                    }
                });
    }
}

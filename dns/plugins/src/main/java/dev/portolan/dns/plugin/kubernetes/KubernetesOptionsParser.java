package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.kubernetes.ApiServerAccess;
import dev.portolan.dns.kubernetes.ClusterDnsSettings;
import dev.portolan.dns.kubernetes.ClusterDnsSettings.PodMode;
import dev.portolan.dns.kubernetes.IndexedObjectParser;
import dev.portolan.dns.kubernetes.KubernetesSource.RateLimits;
import dev.portolan.dns.kubernetes.KubernetesSource.WatchRequest;
import dev.portolan.dns.kubernetes.KubernetesSource.WatchedKind;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.resource.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the options in the block of the {@code kubernetes} directive, line by line. The options
 * follow CoreDNS. {@code multicluster} names the zones that serve ServiceImports instead of local
 * Services, and {@code zonal} lets a query name select endpoints by topology zone.
 */
final class KubernetesOptionsParser {
    private static final Logger log = LoggerFactory.getLogger(KubernetesOptionsParser.class);
    private static final int MAX_TTL_SECONDS = 3600;

    private final SetupInput input;
    private final List<DomainName> zones;
    private List<DomainName> clusterSetZones = List.of();
    private int ttlSeconds = 5;
    private PodMode podMode = PodMode.DISABLED;
    private boolean usePodNames;
    private boolean watchEndpoints = true;
    private boolean ignoreEmptyServices;
    private boolean zonal;
    private Set<String> namespaces = Set.of();
    private String namespaceLabels = "";
    private String labels = "";
    private List<DomainName> fallthrough = List.of();
    private Duration startupTimeout = Duration.ofSeconds(5);
    private Optional<String> apiServerUrl = Optional.empty();
    private Optional<ApiServerAccess.TlsFiles> tls = Optional.empty();
    private Optional<ApiServerAccess> kubeconfig = Optional.empty();
    private RateLimits limits = RateLimits.NONE;

    KubernetesOptionsParser(SetupInput input, List<DomainName> zones) {
        this.input = input;
        this.zones = zones;
    }

    /** Parses one option. */
    void parseLine(Directive line) {
        switch (line.keyword()) {
            case "multicluster" ->
                    clusterSetZones =
                            line.args().isEmpty() ? List.of() : input.zonesOrBlock(line.args());
            case "ttl" -> ttlSeconds = DirectiveArguments.integer(line, 0, MAX_TTL_SECONDS);
            case "pods" -> podMode = parsePodMode(line);
            case "endpoint_pod_names" -> usePodNames = DirectiveArguments.flag(line);
            case "noendpoints" -> watchEndpoints = !DirectiveArguments.flag(line);
            case "ignore" -> ignoreEmptyServices = parseIgnore(line);
            case "zonal" -> zonal = DirectiveArguments.flag(line);
            case "namespaces" -> namespaces = Set.copyOf(requireArgs(line));
            case "namespace_labels" -> namespaceLabels = parseSelector(line);
            case "labels" -> labels = parseSelector(line);
            case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
            case "startup_timeout" -> {
                requireArgs(line);
                startupTimeout = DirectiveArguments.duration(line.args().getFirst());
            }
            case "endpoint", "tls", "kubeconfig" -> parseAccess(line);
            case "apiserver_qps", "apiserver_burst", "apiserver_max_inflight" -> parseLimit(line);
            default -> throw line.unknownProperty();
        }
    }

    private void parseAccess(Directive line) {
        List<String> args = requireArgs(line);
        switch (line.keyword()) {
            case "endpoint" -> {
                apiServerUrl = Optional.of(args.getFirst());
                if (args.size() > 1) {
                    log.warn(
                            "event=dns-kubernetes-extra-endpoints-ignored used={}",
                            args.getFirst());
                }
            }
            case "tls" -> {
                line.requireArgs(3, 3);
                tls =
                        Optional.of(
                                new ApiServerAccess.TlsFiles(
                                        input.resolvePath(args.getFirst()),
                                        input.resolvePath(args.get(1)),
                                        input.resolvePath(args.get(2))));
            }
            default -> {
                line.requireArgs(1, 2);
                kubeconfig =
                        Optional.of(
                                new ApiServerAccess.KubeconfigFile(
                                        input.resolvePath(args.getFirst()),
                                        args.size() > 1 ? args.get(1) : ""));
            }
        }
    }

    private void parseLimit(Directive line) {
        String problem = line.keyword() + " must be a number: " + line.singleArg();
        double limit = DirectiveArguments.parse(line.singleToken(), Double::parseDouble, problem);
        if (!(limit >= 0) || limit > Integer.MAX_VALUE) {
            throw line.error(line.keyword() + " must be >= 0: " + line.singleArg());
        }
        if (line.keyword().equals("apiserver_qps")) {
            limits = new RateLimits(limit, limits.burst(), limits.maxInFlight());
            return;
        }
        if (limit != Math.rint(limit)) {
            throw line.error(line.keyword() + " must be a whole number: " + line.singleArg());
        }
        limits =
                line.keyword().equals("apiserver_burst")
                        ? new RateLimits(limits.qps(), (int) limit, limits.maxInFlight())
                        : new RateLimits(limits.qps(), limits.burst(), (int) limit);
    }

    private static PodMode parsePodMode(Directive line) {
        return switch (line.singleArg()) {
            case "disabled" -> PodMode.DISABLED;
            case "insecure" -> PodMode.INSECURE;
            case "verified" -> PodMode.VERIFIED;
            default ->
                    throw line.error(
                            "wrong value for pods: "
                                    + line.singleArg()
                                    + ", must be one of: disabled, verified, insecure");
        };
    }

    /** Parses {@code ignore empty_service}. Further arguments are ignored, as in CoreDNS. */
    private static boolean parseIgnore(Directive line) {
        line.requireMinArgs(1);
        String value = line.argValues().getFirst();
        if (!value.equals("empty_service")) {
            throw line.error("unable to parse ignore value: '" + value + "'");
        }
        return true;
    }

    private static List<String> requireArgs(Directive line) {
        line.requireMinArgs(1);
        return line.argValues();
    }

    private static String parseSelector(Directive line) {
        String text = String.join(" ", requireArgs(line));
        LabelSelectorSyntax.firstInvalidRequirement(text)
                .ifPresent(part -> {
                    throw line.error(
                            "unable to parse label selector value: '"
                                    + part
                                    + "': write key=value, key!=value, key in (a, b), key notin"
                                    + " (a, b), key or !key");
                });
        return text;
    }

    /** Checks the constraints that involve more than one option. */
    void requireConsistent(Directive directive) {
        if (!namespaces.isEmpty() && !namespaceLabels.isEmpty()) {
            throw directive.error("namespaces and namespace_labels cannot both be set");
        }
        if (zonal && !watchEndpoints) {
            throw directive.error("zonal needs endpoints: it cannot be used with noendpoints");
        }
        if (kubeconfig.isPresent() && apiServerUrl.isPresent()) {
            log.warn("event=dns-kubernetes-endpoint-ignored reason=kubeconfig");
        }
        for (DomainName zone : clusterSetZones) {
            if (!zones.contains(zone)) {
                throw directive.error("is not authoritative for the multicluster zone " + zone);
            }
        }
    }

    Duration startupTimeout() {
        return startupTimeout;
    }

    ClusterDnsSettings dnsSettings() {
        return new ClusterDnsSettings(
                zones,
                clusterSetZones,
                ttlSeconds,
                podMode,
                usePodNames,
                ignoreEmptyServices,
                zonal,
                namespaces,
                fallthrough);
    }

    /**
     * Returns the watches to start. Kinds that the configuration does not need are not watched. If
     * {@code labels} filters the EndpointSlices, imported slices get a second watch so that the
     * filter does not hide them.
     */
    WatchRequest watchRequest() {
        List<WatchedKind> kinds = new ArrayList<>();
        kinds.add(new WatchedKind(ResourceType.NAMESPACES, namespaceLabels, true));
        kinds.add(new WatchedKind(ResourceType.SERVICES, labels, true));
        if (watchEndpoints) {
            kinds.add(new WatchedKind(ResourceType.ENDPOINT_SLICES, labels, true));
        }
        if (podMode == PodMode.VERIFIED) {
            kinds.add(new WatchedKind(ResourceType.PODS, labels, true));
        }
        if (!clusterSetZones.isEmpty()) {
            kinds.add(new WatchedKind(IndexedObjectParser.SERVICE_IMPORTS, "", false));
            if (watchEndpoints && !labels.isEmpty()) {
                kinds.add(
                        new WatchedKind(
                                ResourceType.ENDPOINT_SLICES,
                                IndexedObjectParser.IMPORTED_SERVICE_LABEL,
                                true));
            }
        }
        return new WatchRequest(access(), limits, kinds);
    }

    private ApiServerAccess access() {
        if (kubeconfig.isPresent()) {
            return kubeconfig.get();
        }
        return apiServerUrl.isPresent()
                ? new ApiServerAccess.Endpoint(apiServerUrl.get(), tls)
                : new ApiServerAccess.InCluster();
    }
}

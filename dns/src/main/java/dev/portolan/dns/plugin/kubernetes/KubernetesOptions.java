package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.kubernetes.ClusterAccess;
import dev.portolan.dns.kubernetes.KubernetesSource.Kind;
import dev.portolan.dns.kubernetes.KubernetesSource.Limits;
import dev.portolan.dns.kubernetes.KubernetesSource.Wanted;
import dev.portolan.dns.kubernetes.NamesSettings;
import dev.portolan.dns.kubernetes.NamesSettings.Pods;
import dev.portolan.dns.kubernetes.ObjectReader;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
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
 * Collects the options in the block of the {@code kubernetes} directive, line by line.
 */
final class KubernetesOptions {
    private static final Logger log = LoggerFactory.getLogger(KubernetesOptions.class);
    private static final int MAX_TTL = 3600;

    private final SetupInput input;
    private final List<DomainName> zones;
    private List<DomainName> clusterSetZones = List.of();
    private int ttl = 5;
    private Pods pods = Pods.DISABLED;
    private boolean podNames;
    private boolean endpoints = true;
    private boolean ignoreEmpty;
    private boolean zonal;
    private Set<String> namespaces = Set.of();
    private String namespaceLabels = "";
    private String labels = "";
    private Optional<List<DomainName>> fallthrough = Optional.empty();
    private Duration startupTimeout = Duration.ofSeconds(5);
    private Optional<String> endpoint = Optional.empty();
    private Optional<ClusterAccess.TlsFiles> tls = Optional.empty();
    private Optional<ClusterAccess> kubeconfig = Optional.empty();
    private Limits limits = Limits.NONE;

    KubernetesOptions(SetupInput input, List<DomainName> zones) {
        this.input = input;
        this.zones = zones;
    }

    /**
 * Parses one option.
 * @param directive the enclosing directive, for error messages
 */
    void read(Directive directive, Directive line) {
        switch (line.word()) {
            case "multicluster" ->
                    clusterSetZones =
                            line.args().isEmpty() ? List.of() : input.zonesOrBlock(line.args());
            case "ttl" -> {
                line.onlyWord();
                ttl = Words.number(line.args().getFirst(), 0, MAX_TTL);
            }
            case "pods" -> pods = pods(line);
            case "endpoint_pod_names" -> podNames = flag(line);
            case "noendpoints" -> endpoints = !flag(line);
            case "ignore" -> ignoreEmpty = ignore(line);
            case "zonal" -> zonal = flag(line);
            case "namespaces" -> namespaces = Set.copyOf(words(line));
            case "namespace_labels" -> namespaceLabels = selector(line);
            case "labels" -> labels = selector(line);
            case "fallthrough" -> fallthrough = Optional.of(input.zonesOrAll(line.args()));
            case "startup_timeout" -> {
                words(line);
                startupTimeout = Words.duration(line.args().getFirst());
            }
            case "endpoint", "tls", "kubeconfig" -> readAccess(line);
            case "apiserver_qps", "apiserver_burst", "apiserver_max_inflight" -> readLimit(line);
            default -> throw directive.unknown(line);
        }
    }

    private void readAccess(Directive line) {
        List<String> words = words(line);
        switch (line.word()) {
            case "endpoint" -> {
                endpoint = Optional.of(words.getFirst());
                if (words.size() > 1) {
                    log.warn("event=dns.kubernetes.extra-endpoints-ignored used={}", words.getFirst());
                }
            }
            case "tls" -> {
                if (words.size() != 3) {
                    throw line.wrongArguments();
                }
                tls =
                        Optional.of(
                                new ClusterAccess.TlsFiles(
                                        input.path(words.getFirst()),
                                        input.path(words.get(1)),
                                        input.path(words.get(2))));
            }
            default -> {
                if (words.size() > 2) {
                    throw line.wrongArguments();
                }
                kubeconfig =
                        Optional.of(
                                new ClusterAccess.KubeconfigFile(
                                        input.path(words.getFirst()),
                                        words.size() > 1 ? words.get(1) : ""));
            }
        }
    }

    private void readLimit(Directive line) {
        double limit;
        try {
            limit = Double.parseDouble(line.onlyWord());
        } catch (NumberFormatException e) {
            throw line.problem(line.word() + " must be a number: " + line.onlyWord());
        }
        if (!(limit >= 0) || limit > Integer.MAX_VALUE) {
            throw line.problem(line.word() + " must be >= 0: " + line.onlyWord());
        }
        if (line.word().equals("apiserver_qps")) {
            limits = new Limits(limit, limits.burst(), limits.inFlight());
            return;
        }
        if (limit != Math.rint(limit)) {
            throw line.problem(line.word() + " must be a whole number: " + line.onlyWord());
        }
        limits =
                line.word().equals("apiserver_burst")
                        ? new Limits(limits.perSecond(), (int) limit, limits.inFlight())
                        : new Limits(limits.perSecond(), limits.burst(), (int) limit);
    }

    private static Pods pods(Directive line) {
        return switch (line.onlyWord()) {
            case "disabled" -> Pods.DISABLED;
            case "insecure" -> Pods.INSECURE;
            case "verified" -> Pods.VERIFIED;
            default ->
                    throw line.problem(
                            "wrong value for pods: "
                                    + line.onlyWord()
                                    + ", must be one of: disabled, verified, insecure");
        };
    }

    /**
 * Parses {@code ignore empty_service}. Further arguments are ignored, as in CoreDNS.
 */
    private static boolean ignore(Directive line) {
        if (line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        String what = line.words().getFirst();
        if (!what.equals("empty_service")) {
            throw line.problem("unable to parse ignore value: '" + what + "'");
        }
        return true;
    }

    private static boolean flag(Directive line) {
        if (!line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        return true;
    }

    private static List<String> words(Directive line) {
        if (line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        return line.words();
    }

    private static String selector(Directive line) {
        String text = String.join(" ", words(line));
        SelectorText.problem(text)
                .ifPresent(part -> {
                    throw line.problem(
                            "unable to parse label selector value: '"
                                    + part
                                    + "': write key=value, key!=value, key in (a, b), key notin"
                                    + " (a, b), key or !key");
                });
        return text;
    }

    /**
 * Checks the constraints that involve more than one option.
 */
    void requireConsistent(Directive directive) {
        if (!namespaces.isEmpty() && !namespaceLabels.isEmpty()) {
            throw directive.problem("namespaces and namespace_labels cannot both be set");
        }
        if (zonal && !endpoints) {
            throw directive.problem("zonal needs endpoints: it cannot be used with noendpoints");
        }
        if (kubeconfig.isPresent() && endpoint.isPresent()) {
            log.warn("event=dns.kubernetes.endpoint-ignored reason=kubeconfig");
        }
        for (DomainName zone : clusterSetZones) {
            if (!zones.contains(zone)) {
                throw directive.problem("is not authoritative for the multicluster zone " + zone);
            }
        }
    }

    Duration startupTimeout() {
        return startupTimeout;
    }

    NamesSettings names() {
        return new NamesSettings(
                zones,
                clusterSetZones,
                ttl,
                pods,
                podNames,
                ignoreEmpty,
                zonal,
                namespaces,
                fallthrough);
    }

    /**
 * Returns the watches to start. Kinds that the configuration does not need are not watched.
 */
    Wanted wanted() {
        List<Kind> kinds = new ArrayList<>();
        kinds.add(new Kind(ResourceType.NAMESPACES, namespaceLabels, true));
        kinds.add(new Kind(ResourceType.SERVICES, labels, true));
        if (endpoints) {
            kinds.add(new Kind(ResourceType.ENDPOINT_SLICES, labels, true));
        }
        if (pods == Pods.VERIFIED) {
            kinds.add(new Kind(ResourceType.PODS, labels, true));
        }
        if (!clusterSetZones.isEmpty()) {
            kinds.add(new Kind(ObjectReader.SERVICE_IMPORTS, "", false));
            if (endpoints && !labels.isEmpty()) {
                kinds.add(new Kind(ResourceType.ENDPOINT_SLICES, ObjectReader.IMPORTED_NAME, true));
            }
        }
        return new Wanted(access(), limits, kinds);
    }

    private ClusterAccess access() {
        if (kubeconfig.isPresent()) {
            return kubeconfig.get();
        }
        return endpoint.isPresent()
                ? new ClusterAccess.Endpoint(endpoint.get(), tls)
                : new ClusterAccess.InCluster();
    }
}

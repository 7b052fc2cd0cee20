package dev.portolan.dns.plugin.autopath;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Parses the Corefile directive {@code autopath [ZONES...] RESOLV-CONF|@kubernetes}. */
public final class AutopathSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(AutopathSetup.class);
    private static final Path HOST_RESOLV_CONF = Path.of("/etc/resolv.conf");

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        List<CorefileToken> args = directive.args();
        if (args.isEmpty()) {
            throw directive.error("no resolv-conf specified");
        }
        if (!directive.block().isEmpty()) {
            throw directive.block().getFirst().unknownProperty();
        }
        List<DomainName> zones = input.zonesOrBlock(args.subList(0, args.size() - 1));
        String source = args.getLast().text();
        SearchPath path;
        if (source.equals("@kubernetes")) {
            path = fromKubernetes(input.context().shared(ServedCluster.class));
        } else if (source.startsWith("@")) {
            throw directive.error(
                    "plugin \""
                            + source.substring(1)
                            + "\" provides no search path; use @kubernetes or a resolv.conf file");
        } else {
            path = fromResolvConf(directive, input.resolvePath(source));
        }
        return Optional.of(new AutopathPlugin(zones, path, input.services().registry()));
    }

    private static SearchPath fromResolvConf(Directive directive, Path file) {
        try {
            List<DomainName> path = SearchPath.read(file);
            List<DomainName> fullPath = path.isEmpty() ? path : SearchPath.withRoot(path);
            return request -> fullPath;
        } catch (IOException | IllegalArgumentException e) {
            throw directive.error("failed to parse \"" + file + "\": " + e);
        }
    }

    /**
     * Returns the search path of client pods: the cluster domains for the pod's namespace, then
     * this host's domains.
     */
    private static SearchPath fromKubernetes(Supplier<Optional<ServedCluster>> cluster) {
        List<DomainName> hostDomains = hostSearchPath();
        return request -> podSearchPath(cluster.get(), request, hostDomains);
    }

    private static List<DomainName> podSearchPath(
            Optional<ServedCluster> cluster, Request request, List<DomainName> hostDomains) {
        List<DomainName> path = new ArrayList<>();
        cluster.ifPresent(served ->
                path.addAll(
                        served.searchPath(request.client().getAddress(), request.query().name())));
        if (!path.isEmpty()) {
            path.addAll(hostDomains);
        }
        return path;
    }

    private static List<DomainName> hostSearchPath() {
        try {
            return SearchPath.withRoot(SearchPath.read(HOST_RESOLV_CONF));
        } catch (IOException | IllegalArgumentException e) {
            log.warn(
                    "event=dns-autopath-no-search-path file={} reason=\"{}\"",
                    HOST_RESOLV_CONF,
                    e.getMessage());
            return List.of(DomainName.ROOT);
        }
    }
}

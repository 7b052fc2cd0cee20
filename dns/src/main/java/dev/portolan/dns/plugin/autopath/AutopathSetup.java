package dev.portolan.dns.plugin.autopath;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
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

/**
 * Parses the Corefile directive {@code autopath [ZONES...] RESOLV-CONF|@kubernetes}.
 */
public final class AutopathSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(AutopathSetup.class);
    private static final Path OWN = Path.of("/etc/resolv.conf");

    @Override
    public String name() {
        return "autopath";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        List<Token> args = directive.args();
        if (args.isEmpty()) {
            throw directive.problem("no resolv-conf specified");
        }
        if (!directive.block().isEmpty()) {
            throw directive.unknown(directive.block().getFirst());
        }
        List<DomainName> zones = input.zonesOrBlock(args.subList(0, args.size() - 1));
        String from = args.getLast().text();
        SearchPath path;
        if (from.equals("@kubernetes")) {
            path = ofPods(input.parts().offered(ServedCluster.class));
        } else if (from.startsWith("@")) {
            throw directive.problem(
                    "plugin \"" + from.substring(1) + "\" provides no search path; use @kubernetes or a resolv.conf file");
        } else {
            path = ofFile(directive, input.path(from));
        }
        return Optional.of(new AutopathPlugin(zones, path, input.services().registry()));
    }

    private static SearchPath ofFile(Directive directive, Path file) {
        try {
            List<DomainName> path = SearchPath.read(file);
            List<DomainName> whole = path.isEmpty() ? path : SearchPath.andNone(path);
            return request -> whole;
        } catch (IOException | IllegalArgumentException e) {
            throw directive.problem("failed to parse \"" + file + "\": " + e);
        }
    }

    /**
 * Returns the search path of client pods: the cluster domains for the pod's namespace, then this host's domains.
 */
    private static SearchPath ofPods(Supplier<Optional<ServedCluster>> cluster) {
        List<DomainName> node = ofNode();
        return request -> ofPod(cluster.get(), request, node);
    }

    private static List<DomainName> ofPod(
            Optional<ServedCluster> cluster, Request request, List<DomainName> node) {
        List<DomainName> path = new ArrayList<>();
        cluster.ifPresent(served ->
                path.addAll(
                        served.searchPath(request.client().getAddress(), request.query().name())));
        if (!path.isEmpty()) {
            path.addAll(node);
        }
        return path;
    }

    private static List<DomainName> ofNode() {
        try {
            return SearchPath.andNone(SearchPath.read(OWN));
        } catch (IOException | IllegalArgumentException e) {
            log.warn(
                    "event=dns.autopath.no-search-path file={} reason=\"{}\"", OWN, e.getMessage());
            return List.of(DomainName.ROOT);
        }
    }
}

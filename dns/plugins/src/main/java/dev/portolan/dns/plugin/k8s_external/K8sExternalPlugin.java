package dev.portolan.dns.plugin.k8s_external;

import dev.portolan.dns.kubernetes.ExternalZoneResponder;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The {@code k8s_external} plugin. Serves the external addresses of Services, using the index of
 * the {@code kubernetes} plugin in the same server block.
 */
final class K8sExternalPlugin implements Plugin {
    private final ExternalZoneResponder.Settings settings;
    private final List<DomainName> fallthrough;
    private final Supplier<Optional<ServedCluster>> cluster;

    /**
     * Creates the plugin.
     *
     * @param fallthrough the zones in which unknown names go to the next plugin
     * @param cluster supplies the cluster of the {@code kubernetes} plugin, if the server block has
     *     one
     */
    K8sExternalPlugin(
            ExternalZoneResponder.Settings settings,
            List<DomainName> fallthrough,
            Supplier<Optional<ServedCluster>> cluster) {
        this.settings = settings;
        this.fallthrough = fallthrough;
        this.cluster = cluster;
    }

    @Override
    public String name() {
        return "k8s_external";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        Optional<DomainName> zone = name.closestZone(settings.zones());
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        Optional<ServedCluster> served = cluster.get();
        if (served.isEmpty()) {
            return Reply.failure(
                    ResponseCode.SERVFAIL,
                    name(),
                    "k8s_external requires the kubernetes plugin in the same server block");
        }
        boolean isSynced = served.get().updater().isSynced();
        Reply reply =
                new ExternalZoneResponder(settings, served.get(), name())
                        .answer(request.query(), zone.get(), request::lookup);
        if (reply.code() != ResponseCode.NXDOMAIN) {
            return reply;
        }
        if (name.isWithinAny(fallthrough)) {
            return next.handle(request);
        }
        return isSynced ? reply : reply.withCode(ResponseCode.SERVFAIL);
    }

    /** Returns true, because resolving a load balancer's host name may need an upstream query. */
    @Override
    public boolean mayBlock() {
        return true;
    }
}

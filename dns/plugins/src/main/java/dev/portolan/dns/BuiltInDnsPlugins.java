package dev.portolan.dns;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.acl.AclSetup;
import dev.portolan.dns.plugin.any.AnySetup;
import dev.portolan.dns.plugin.auto.AutoSetup;
import dev.portolan.dns.plugin.autopath.AutopathSetup;
import dev.portolan.dns.plugin.bind.BindSetup;
import dev.portolan.dns.plugin.bufsize.BufsizeSetup;
import dev.portolan.dns.plugin.cache.CacheSetup;
import dev.portolan.dns.plugin.cancel.CancelSetup;
import dev.portolan.dns.plugin.chaos.ChaosSetup;
import dev.portolan.dns.plugin.debug.DebugSetup;
import dev.portolan.dns.plugin.dns64.Dns64Setup;
import dev.portolan.dns.plugin.dnssec.DnssecSetup;
import dev.portolan.dns.plugin.dnstap.DnstapSetup;
import dev.portolan.dns.plugin.erratic.ErraticSetup;
import dev.portolan.dns.plugin.errors.ErrorsSetup;
import dev.portolan.dns.plugin.file.FileSetup;
import dev.portolan.dns.plugin.forward.ForwardSetup;
import dev.portolan.dns.plugin.geoip.GeoIpSetup;
import dev.portolan.dns.plugin.globalname.GlobalNameSetup;
import dev.portolan.dns.plugin.grpc.GrpcSetup;
import dev.portolan.dns.plugin.grpc_server.GrpcServerSetup;
import dev.portolan.dns.plugin.header.HeaderSetup;
import dev.portolan.dns.plugin.health.HealthSetup;
import dev.portolan.dns.plugin.hosts.HostsSetup;
import dev.portolan.dns.plugin.https.HttpsSetup;
import dev.portolan.dns.plugin.k8s_external.K8sExternalSetup;
import dev.portolan.dns.plugin.kubernetes.KubernetesSetup;
import dev.portolan.dns.plugin.loadbalance.LoadBalanceSetup;
import dev.portolan.dns.plugin.local.LocalSetup;
import dev.portolan.dns.plugin.log.LogSetup;
import dev.portolan.dns.plugin.loop.LoopSetup;
import dev.portolan.dns.plugin.metadata.MetadataSetup;
import dev.portolan.dns.plugin.minimal.MinimalSetup;
import dev.portolan.dns.plugin.multisocket.MultisocketSetup;
import dev.portolan.dns.plugin.nsid.NsidSetup;
import dev.portolan.dns.plugin.portolan.PortolanSetup;
import dev.portolan.dns.plugin.prometheus.PrometheusSetup;
import dev.portolan.dns.plugin.ready.ReadySetup;
import dev.portolan.dns.plugin.reload.ReloadSetup;
import dev.portolan.dns.plugin.rewrite.RewriteSetup;
import dev.portolan.dns.plugin.root.RootSetup;
import dev.portolan.dns.plugin.secondary.SecondarySetup;
import dev.portolan.dns.plugin.sign.SignSetup;
import dev.portolan.dns.plugin.strict.StrictSetup;
import dev.portolan.dns.plugin.template.TemplateSetup;
import dev.portolan.dns.plugin.timeouts.TimeoutsSetup;
import dev.portolan.dns.plugin.tls.TlsSetup;
import dev.portolan.dns.plugin.trace.TraceSetup;
import dev.portolan.dns.plugin.transfer.TransferSetup;
import dev.portolan.dns.plugin.tsig.TsigSetup;
import dev.portolan.dns.plugin.view.ViewSetup;
import dev.portolan.dns.plugin.whoami.WhoamiSetup;

import java.util.List;
import java.util.Optional;

/**
 * The built-in plugins, in the chain order of CoreDNS 1.14.7 ({@code plugin.cfg}). {@code
 * multicluster}, {@code portolan} and {@code globalname} take the position of CoreDNS's external
 * multicluster plugin. {@code strict} makes other plugins follow the RFCs where CoreDNS does not,
 * so it is set up first.
 */
public final class BuiltInDnsPlugins {
    private BuiltInDnsPlugins() {}

    /**
     * Returns the plugins without a service catalog or a Kubernetes cluster, which is enough to
     * validate a Corefile.
     */
    public static List<PluginSetup> withoutSources() {
        return ordered(Optional::empty, ClientLocation.anywhere(), KubernetesSource.NONE);
    }

    /**
     * Returns the plugins in the order in which a query passes through them.
     *
     * @param externalClientLocation the location assumed for clients outside the networks of all
     *     member clusters
     */
    public static List<PluginSetup> ordered(
            CatalogSource catalog,
            ClientLocation externalClientLocation,
            KubernetesSource kubernetes) {
        return List.of(
                new StrictSetup(),
                new RootSetup(),
                new MetadataSetup(),
                new GeoIpSetup(),
                new CancelSetup(),
                new GrpcServerSetup(),
                new HttpsSetup(),
                new TimeoutsSetup(),
                new MultisocketSetup(),
                new ReloadSetup(),
                new NsidSetup(),
                new BufsizeSetup(),
                new BindSetup(),
                new DebugSetup(),
                new TraceSetup(),
                new ReadySetup(),
                new HealthSetup(),
                new PrometheusSetup(),
                new ErrorsSetup(),
                new LogSetup(),
                new DnstapSetup(),
                new LocalSetup(),
                new Dns64Setup(),
                new AnySetup(),
                new ChaosSetup(),
                new LoadBalanceSetup(),
                new TsigSetup(),
                new RewriteSetup(),
                new AutopathSetup(),
                new AclSetup(),
                new CacheSetup(),
                new HeaderSetup(),
                new DnssecSetup(),
                new TlsSetup(),
                new MinimalSetup(),
                new TemplateSetup(),
                new TransferSetup(),
                new HostsSetup(),
                new K8sExternalSetup(),
                new KubernetesSetup(kubernetes),
                new PortolanSetup("multicluster", catalog, externalClientLocation),
                new PortolanSetup("portolan", catalog, externalClientLocation),
                new GlobalNameSetup(catalog, externalClientLocation),
                new FileSetup(),
                new AutoSetup(),
                new SecondarySetup(),
                new LoopSetup(),
                new ForwardSetup(),
                new GrpcSetup(),
                new ErraticSetup(),
                new WhoamiSetup(),
                new SignSetup(),
                new ViewSetup());
    }
}

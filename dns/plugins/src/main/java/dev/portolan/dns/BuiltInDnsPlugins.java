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

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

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
    public static SequencedMap<String, PluginSetup> withoutSources() {
        return ordered(Optional::empty, ClientLocation.anywhere(), KubernetesSource.NONE);
    }

    /**
     * Returns the plugins by directive name, in the order in which a query passes through them.
     *
     * @param externalClientLocation the location assumed for clients outside the networks of all
     *     member clusters
     */
    public static SequencedMap<String, PluginSetup> ordered(
            CatalogSource catalog,
            ClientLocation externalClientLocation,
            KubernetesSource kubernetes) {
        SequencedMap<String, PluginSetup> setups = new LinkedHashMap<>();
        setups.put("strict", new StrictSetup());
        setups.put("root", new RootSetup());
        setups.put("metadata", new MetadataSetup());
        setups.put("geoip", new GeoIpSetup());
        setups.put("cancel", new CancelSetup());
        setups.put("grpc_server", new GrpcServerSetup());
        setups.put("https", new HttpsSetup());
        setups.put("timeouts", new TimeoutsSetup());
        setups.put("multisocket", new MultisocketSetup());
        setups.put("reload", new ReloadSetup());
        setups.put("nsid", new NsidSetup());
        setups.put("bufsize", new BufsizeSetup());
        setups.put("bind", new BindSetup());
        setups.put("debug", new DebugSetup());
        setups.put("trace", new TraceSetup());
        setups.put("ready", new ReadySetup());
        setups.put("health", new HealthSetup());
        setups.put("prometheus", new PrometheusSetup());
        setups.put("errors", new ErrorsSetup());
        setups.put("log", new LogSetup());
        setups.put("dnstap", new DnstapSetup());
        setups.put("local", new LocalSetup());
        setups.put("dns64", new Dns64Setup());
        setups.put("any", new AnySetup());
        setups.put("chaos", new ChaosSetup());
        setups.put("loadbalance", new LoadBalanceSetup());
        setups.put("tsig", new TsigSetup());
        setups.put("rewrite", new RewriteSetup());
        setups.put("autopath", new AutopathSetup());
        setups.put("acl", new AclSetup());
        setups.put("cache", new CacheSetup());
        setups.put("header", new HeaderSetup());
        setups.put("dnssec", new DnssecSetup());
        setups.put("tls", new TlsSetup());
        setups.put("minimal", new MinimalSetup());
        setups.put("template", new TemplateSetup());
        setups.put("transfer", new TransferSetup());
        setups.put("hosts", new HostsSetup());
        setups.put("k8s_external", new K8sExternalSetup());
        setups.put("kubernetes", new KubernetesSetup(kubernetes));
        setups.put(
                "multicluster", new PortolanSetup("multicluster", catalog, externalClientLocation));
        setups.put("portolan", new PortolanSetup("portolan", catalog, externalClientLocation));
        setups.put("globalname", new GlobalNameSetup(catalog, externalClientLocation));
        setups.put("file", new FileSetup());
        setups.put("auto", new AutoSetup());
        setups.put("secondary", new SecondarySetup());
        setups.put("loop", new LoopSetup());
        setups.put("forward", new ForwardSetup());
        setups.put("grpc", new GrpcSetup());
        setups.put("erratic", new ErraticSetup());
        setups.put("whoami", new WhoamiSetup());
        setups.put("sign", new SignSetup());
        setups.put("view", new ViewSetup());
        return setups;
    }
}

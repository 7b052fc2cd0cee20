package dev.portolan.dns.corefile;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The directives that the parser accepts, in the plugin order of CoreDNS 1.14.7 ({@code
 * plugin.cfg}).
 */
public final class KnownDirectives {
    /**
     * The names in chain order. {@code multicluster}, {@code portolan} and {@code globalname} take
     * the position of CoreDNS's external multicluster plugin. {@code strict} precedes all plugins
     * that it affects.
     */
    public static final List<String> ORDER =
            List.of(
                    "strict",
                    "root",
                    "metadata",
                    "geoip",
                    "cancel",
                    "proxyproto",
                    "quic",
                    "grpc_server",
                    "https",
                    "https3",
                    "timeouts",
                    "multisocket",
                    "reload",
                    "nsid",
                    "bufsize",
                    "bind",
                    "debug",
                    "trace",
                    "ready",
                    "health",
                    "pprof",
                    "shed",
                    "prometheus",
                    "errors",
                    "log",
                    "dnstap",
                    "local",
                    "dns64",
                    "any",
                    "chaos",
                    "loadbalance",
                    "tsig",
                    "rewrite",
                    "autopath",
                    "acl",
                    "cache",
                    "header",
                    "dnssec",
                    "tls",
                    "minimal",
                    "template",
                    "transfer",
                    "hosts",
                    "route53",
                    "azure",
                    "clouddns",
                    "k8s_external",
                    "kubernetes",
                    "multicluster",
                    "portolan",
                    "globalname",
                    "file",
                    "auto",
                    "secondary",
                    "etcd",
                    "loop",
                    "forward",
                    "grpc",
                    "erratic",
                    "whoami",
                    "on",
                    "sign",
                    "view",
                    "nomad",
                    "startup",
                    "shutdown");

    static final Set<String> NAMES = Collections.unmodifiableSet(new LinkedHashSet<>(ORDER));

    private KnownDirectives() {}
}

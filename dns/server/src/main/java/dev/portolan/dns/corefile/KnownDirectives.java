package dev.portolan.dns.corefile;

import java.util.Set;

/**
 * The directives that the parser accepts: those of CoreDNS 1.14.7 ({@code plugin.cfg}), even if
 * they have no plugin here, and Portolan's own.
 */
final class KnownDirectives {
    static final Set<String> NAMES =
            Set.of(
"""
acl any auto autopath azure bind bufsize cache cancel chaos clouddns debug
dns64 dnssec dnstap erratic errors etcd file forward geoip globalname grpc
grpc_server header health hosts https https3 k8s_external kubernetes
loadbalance local log loop metadata minimal multicluster multisocket nomad
nsid on portolan pprof prometheus proxyproto quic ready reload rewrite root
route53 secondary shed shutdown sign startup strict template timeouts tls
trace transfer tsig view whoami
"""
                            .split("\\s+"));

    private KnownDirectives() {}
}

package dev.portolan.discovery.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.gateway.GatewayPeers;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.service.TrafficSettings;

import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Writes a gateway's configuration for HAProxy 3.0 with Lua. It names the members, but no service:
 * those are in the {@link RouteMap}. Pure.
 *
 * <p>The templates have two abbreviations. {@code set NAME VALUE} assigns a variable of the
 * connection, unless the value is missing. {@code require NAME} closes the connection if the
 * variable has no value.
 */
public final class HaproxyConfig {
    /** The prefix of the backend that checks a member's gateway. */
    public static final String PEER_BACKEND = "peer-";

    /**
     * The content of {@link FileNames#script}. HAProxy ends a client's connection normally even if
     * the server has reset its own, and runs no rule once it forwards by itself. So this action
     * forwards the response until the server's side ends, and the rules after it can tell how.
     */
    public static final String SCRIPT =
            """
            core.register_action("forward", {"tcp-res"}, function(txn)
              local step = 1 << 30 -- HAProxy counts in 32 bits.
              while txn.res:forward(step) == step do end
            end)
            """;

    /**
     * Passes a server's reset or timeout on as a reset. It needs {@code tune.epoll.mask-events}:
     * HAProxy otherwise stops reading at a hang-up that comes with data, and misses the error.
     */
    private static final String RESPONSE =
            """
              tcp-response inspect-delay 24d
              tcp-response content lua.forward
              tcp-response content silent-drop rst-ttl 64 if { bc_err gt 0 }
            """;

    /** No calling pod or member, and no called namespace, gets all connections of a frontend. */
    private static final String FRONTENDS =
            """
            global
              maxconn 16448
              no strict-limits
              mworker-max-reloads 100
              server-state-file <state>
              lua-load-per-thread <script>
              tune.lua.session-timeout 0
              tune.epoll.mask-events err,hup,rdhup
              log stdout format raw daemon notice
              ssl-default-bind-options ssl-min-ver TLSv1.3
              ssl-default-server-options ssl-min-ver TLSv1.3

            defaults
              mode tcp
              log global
              maxconn 8192
              load-server-state-from-file global
              option tcpka
              clitcpka-idle 60s
              srvtcpka-idle 60s
              option redispatch 1
              timeout connect 3s
              timeout check 1s
              timeout client-hs 5s
              timeout http-request 3s
              timeout client 24d
              timeout server 24d

            resolvers cluster
              parse-resolv-conf
              accepted_payload_size 4096
              hold timeout 24d
              hold refused 24d
              hold other 24d

            frontend monitor
              mode http
              maxconn 64
              timeout client 5s
              bind <monitor>
              http-request use-service prometheus-exporter if { path /metrics }
              default_backend health

            backend health
              mode http
              http-request return status 200

            backend direct
            <response>
              server destination 0.0.0.0:0

            frontend inbound
              bind <inbound> <tls>
              stick-table type string len 64 size 64k expire 1m store conn_cur
              acl health var(sess.id) -m str health
              set member ssl_c_s_dn(CN),regsub(^,identity/),<lookup>
              require member
              set label ssl_fc_sni,field(1,.),field(1,/)
              set id var(sess.label),field(1,-)
              set slot var(sess.label),field(2,-)
              tcp-request content accept if health
              tcp-request content track-sc1 var(sess.member),concat(/)
              tcp-request content reject if { sc1_conn_cur gt 6144 }
              set address str(in/),concat(,sess.id),<lookup>
              set address str(in/),concat(,sess.id,/),concat(,sess.member),<lookup>
              require address
              tcp-request content track-sc0 var(sess.address),field(3,/)
              tcp-request content reject if { sc0_conn_cur gt 4096 }
            <destination>
              use_backend health if health
              default_backend direct

            frontend outbound
              bind <outbound>
              stick-table type string len 64 size 64k expire 1m store conn_cur
              acl sticky var(sess.route),field(4,/) -m int 1
              acl serves var(sess.weight) -m int gt 0
              acl better var(sess.rank),sub(sess.best) -m int lt 0
              acl equal var(sess.rank),sub(sess.best) -m int eq 0
              set route dst_port,<lookup>
              require route
              tcp-request content track-sc1 src
              tcp-request content reject if { sc1_conn_cur gt 2048 }
              tcp-request content track-sc0 var(sess.route),field(2,/)
              tcp-request content reject if { sc0_conn_cur gt 4096 }
              set caller src,map(<map>,_)
              set nearest var(sess.route),field(3,/)
              set seed rand
              set seed src,crc32 if sticky
              set slot var(sess.seed),mod(<slots>) if sticky
              set label var(sess.route),field(1,/)
              set label var(sess.label),concat(-,sess.slot) if sticky
              set best int(100000)
            """;

    /**
     * Considers one member. Its rank is its health, then its priority, then its distance. Among
     * those of the lowest rank, a member replaces the choice with the probability of its share of
     * the weight so far (weighted reservoir sampling; Chao, 1982).
     */
    private static final String CANDIDATE =
            """
              set target dst_port,concat(/<name>),map(<map>,0/0/0)
              set target dst_port,concat(/<name>/,sess.caller),<lookup>
              set weight var(sess.target),field(2,/)
              set rank str(distance/<name>),map(<map>,<unknown>),mul(sess.nearest) if serves
              set rank var(sess.target),field(1,/),mul(1000),add(sess.rank) if serves
              set rank var(sess.rank),add(10000) if serves { var(sess.target),field(3,/) -m int 0 } <down>
              set total int(0) if serves better
              set best var(sess.rank) if serves better
              set total var(sess.total),add(sess.weight) if serves equal
              set draw var(sess.seed),concat(<name>),xxh32,mul(sess.total),div(4294967296) if serves equal
              set choice var(sess.target),concat(/<name>) if serves equal { var(sess.draw),sub(sess.weight) -m int lt 0 }
            """;

    /** A member that fails its checks is still tried if no other serves the route. */
    private static final String CHOICE =
            """
              require choice
              set count var(sess.choice),field(3,/)
              set member var(sess.choice),field(4,/)
              acl direct var(sess.count) -m int gt 0
              tcp-request content accept unless direct
              set index var(sess.seed),mod(sess.count)
              set address dst_port,concat(/,sess.member),concat(/_,sess.index),<lookup>
              require address
            <destination>
              use_backend direct if direct
              use_backend peer-%[var(sess.member)] if { var(sess.best) -m int lt 10000 }
              use_backend unchecked-%[var(sess.member)]
            """;

    /** Calls the pod of the client's affinity slot if the map has one, and else the address. */
    private static final String DESTINATION =
            """
              set address var(sess.address),field(1,/,2),concat(/_,sess.slot),<lookup>
              tcp-request content set-dst var(sess.address),field(1,/)
              tcp-request content set-dst-port var(sess.address),field(2,/)
            """;

    private static final String BACKENDS =
            """
            backend peer-<name>
            <response>
              option httpchk GET /
              default-server <server> check check-sni health.<domain> inter 1s fastinter 250ms fall 2 rise 2
            <servers>

            backend unchecked-<name>
            <response>
              default-server <server>
            <servers>
            """;

    /** HAProxy verifies the certificate against the server name, {@code ROUTE[-SLOT].DOMAIN}. */
    private static final String SERVER = "<tls> sni var(sess.label),concat(.<domain>) tcp-ut 60s";

    /**
     * The sockets of a gateway.
     *
     * @param hosts the local IP addresses
     * @param inbound the port for other gateways
     * @param monitor the port for probes and metrics
     * @param firstRoute the first of the ports of outbound routes
     * @param routes the number of those ports
     */
    public record Sockets(
            List<String> hosts, int inbound, int monitor, int firstRoute, int routes) {
        public Sockets {
            hosts = List.copyOf(hosts);
        }

        /**
         * Linux marks a socket on one IPv6 address as {@code v6only}. Unless the configuration says
         * so too, a reload replaces the socket, which resets the connections in its backlog.
         */
        private String bind(Object ports) {
            return hosts.stream()
                    .map(host -> host + ":" + ports)
                    .collect(Collectors.joining(",", "", " v6only"));
        }
    }

    /**
     * The paths of the files that a configuration names.
     *
     * @param script the file with {@link #SCRIPT}
     * @param certificate the gateway's certificate with its key
     * @param state the servers' health and resolved addresses, which so outlast a reload
     */
    public record FileNames(
            String map, String script, String state, String certificate, String authority) {}

    private HaproxyConfig() {}

    public static String render(GatewayPeers peers, Sockets sockets, FileNames files) {
        List<GatewayPeers.Peer> callable = peers.callable();
        var text = new StringBuilder(FRONTENDS);
        for (GatewayPeers.Peer peer : peers.members()) {
            text.append(
                    CANDIDATE
                            .replace(
                                    "<down>",
                                    callable.contains(peer)
                                            ? "{ nbsrv(peer-<name>) eq 0 }"
                                            : "TRUE")
                            .replace("<name>", peer.name().value()));
        }
        text.append(CHOICE);
        callable.forEach(peer -> text.append('\n').append(backends(peer, sockets)));
        return text.toString()
                .replace("<destination>\n", DESTINATION)
                .replace("<response>\n", RESPONSE)
                .replaceAll("(?m)^  set (\\w+)", "  tcp-request content set-var(sess.$1)")
                .replaceAll(
                        "(?m)^  require (\\w+)",
                        "  tcp-request content reject unless { var(sess.$1) -m found }")
                .replace("<monitor>", sockets.bind(sockets.monitor()))
                .replace("<inbound>", sockets.bind(sockets.inbound()))
                .replace(
                        "<outbound>",
                        sockets.bind(
                                sockets.firstRoute()
                                        + "-"
                                        + (sockets.firstRoute() + sockets.routes() - 1)))
                .replace(
                        "<tls>",
                        "ssl crt %s ca-file %s verify required"
                                .formatted(files.certificate(), files.authority()))
                .replace("<unknown>", Integer.toString(RouteMap.UNKNOWN_DISTANCE))
                .replace("<slots>", Integer.toString(ServiceRoutes.AFFINITY_SLOTS))
                .replace("<lookup>", "map(<map>)")
                .replace("<script>", files.script())
                .replace("<state>", files.state())
                .replace("<map>", files.map());
    }

    private static String backends(GatewayPeers.Peer peer, Sockets sockets) {
        String family =
                TrafficSettings.familyOf(sockets.hosts().getFirst()).toLowerCase(Locale.ROOT);
        var servers = new StringJoiner("\n");
        for (String text : new TreeSet<>(peer.addresses())) {
            HostPort address = HostPort.parse(text);
            // The saved state of a server must not apply to another address.
            UUID name = UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
            String target = address.host() + ":" + address.port();
            // A load balancer's name has an address in each of its zones, and these change.
            servers.add(
                    address.host().matches("[0-9.]+|.*:.*")
                            ? "  server " + name + " " + target
                            : "  server-template "
                                    + name
                                    + "- 4 "
                                    + target
                                    + " resolvers cluster init-addr last,none resolve-prefer "
                                    + family);
        }
        return BACKENDS.replace("<servers>", servers.toString())
                .replace("<server>", SERVER)
                .replace("<domain>", GatewayPeers.domainOf(peer.identity()))
                .replace("<name>", peer.name().value());
    }
}

package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.upstream.ResolvConf;
import dev.portolan.dns.upstream.UpstreamOptions;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.net.HostPort;

import io.vertx.core.net.SocketAddress;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code grpc FROM TO... { except ZONES...; tls [CERT KEY] [CA];
 * tls_servername NAME; policy random|round_robin|sequential; fallthrough [ZONES...]; pool_size N;
 * health_check DURATION; max_fails N }}.
 */
public final class GrpcSetup implements PluginSetup {
    private static final int MAX_CONNECTIONS = 100;
    private static final String UNIX_SCHEME = "unix://";

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        var common = new UpstreamOptions(directive, input);
        var options = new OptionsParser(common, input);
        directive.block().forEach(options::parseLine);
        var plugin = new GrpcPlugin(options.settings(), input.services());
        input.context().addStartupTask(plugin::start);
        return Optional.of(plugin);
    }

    /** Collects the options in the directive's block, line by line. */
    private static final class OptionsParser {
        private final UpstreamOptions common;
        private final SetupInput input;
        private List<DomainName> fallthrough = List.of();
        private int maxConnections = 1;
        private Duration healthInterval = Duration.ofMillis(500);
        private int maxFails;

        OptionsParser(UpstreamOptions common, SetupInput input) {
            this.common = common;
            this.input = input;
        }

        void parseLine(Directive line) {
            if (common.parseProperty(line)) {
                return;
            }
            switch (line.keyword()) {
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                case "pool_size" ->
                        maxConnections = DirectiveArguments.integer(line, 1, MAX_CONNECTIONS);
                case "max_fails" ->
                        maxFails = DirectiveArguments.integer(line, 0, Integer.MAX_VALUE);
                case "health_check" ->
                        healthInterval =
                                DirectiveArguments.positiveDuration(line, line.singleToken());
                default -> throw line.unknownProperty();
            }
        }

        GrpcPluginSettings settings() {
            return new GrpcPluginSettings(
                    common.forwardZones(),
                    common.upstreams(this::parseDestinations),
                    common.policy(),
                    fallthrough,
                    common.hasTlsOptions() ? Optional.of(common.tls()) : Optional.empty(),
                    maxConnections,
                    healthInterval,
                    maxFails);
        }

        private List<GrpcPluginSettings.Destination> parseDestinations(String text) {
            if (text.startsWith(UNIX_SCHEME)) {
                String path = text.substring(UNIX_SCHEME.length());
                return List.of(
                        new GrpcPluginSettings.Destination(
                                text, SocketAddress.domainSocketAddress(path)));
            }
            return ResolvConf.addresses(text).stream()
                    .map(address ->
                            new GrpcPluginSettings.Destination(
                                    address.toString(), toSocketAddress(address)))
                    .toList();
        }

        /**
         * Builds the socket address. If {@code tls_servername} is set, it becomes the host name,
         * against which the certificate is verified.
         */
        private SocketAddress toSocketAddress(HostPort upstream) {
            String address = upstream.host();
            if (common.serverName().isEmpty()) {
                return SocketAddress.inetSocketAddress(upstream.port(), HostPort.urlHost(address));
            }
            try {
                byte[] bytes = InetAddress.ofLiteral(address).getAddress();
                return SocketAddress.inetSocketAddress(
                        new InetSocketAddress(
                                InetAddress.getByAddress(common.serverName().get(), bytes),
                                upstream.port()));
            } catch (UnknownHostException e) {
                throw new IllegalArgumentException(upstream + ": " + e.getMessage(), e);
            }
        }
    }
}

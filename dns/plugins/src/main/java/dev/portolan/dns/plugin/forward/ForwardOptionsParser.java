package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.upstream.ForwardZone;
import dev.portolan.dns.upstream.UpstreamOptions;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.Rcode;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

import javax.net.ssl.SSLSocketFactory;

/**
 * Collects the options in the block of one {@code forward} directive, line by line. {@code
 * failover} lists the response codes that send a query to the directive's next upstream; {@code
 * next} and {@code next_on_nodata} send it to the next {@code forward} directive. A limit of zero
 * means no limit, and {@code max_fails 0} disables health checks.
 */
final class ForwardOptionsParser {
    private final Directive directive;
    private final UpstreamOptions common;
    private boolean forceTcp;
    private boolean preferUdp;
    private Duration readTimeout = Duration.ofSeconds(2);
    private Duration idleTimeout = Duration.ofSeconds(10);
    private Duration maxAge = Duration.ZERO;
    private int maxIdle;
    private Optional<InetAddress> sourceAddress = Optional.empty();
    private boolean usePost = true;
    private int maxFails = 2;
    private Optional<Integer> maxAttempts = Optional.empty();
    private int maxConcurrent;
    private Duration checkInterval = Duration.ofMillis(500);
    private boolean checkRecursion = true;
    private DomainName checkName = DomainName.ROOT;
    private boolean failFast;
    private final Set<Integer> failoverCodes = new HashSet<>();
    private final Set<Integer> nextCodes = new HashSet<>();
    private boolean nextOnNodata;

    ForwardOptionsParser(Directive directive, UpstreamOptions common) {
        this.directive = directive;
        this.common = common;
    }

    void parseLine(Directive line) {
        if (common.parseProperty(line)) {
            return;
        }
        switch (line.keyword()) {
            case "force_tcp" -> forceTcp = DirectiveArguments.flag(line);
            case "prefer_udp" -> preferUdp = DirectiveArguments.flag(line);
            case "read_timeout" ->
                    readTimeout = DirectiveArguments.positiveDuration(line, line.singleToken());
            case "expire" ->
                    idleTimeout = DirectiveArguments.positiveDuration(line, line.singleToken());
            case "max_age" -> maxAge = DirectiveArguments.duration(line);
            case "max_idle_conns" -> maxIdle = parseNumber(line);
            case "source_address" -> sourceAddress = Optional.of(parseAddress(line));
            case "max_fails" -> maxFails = parseNumber(line);
            case "max_connect_attempts" -> maxAttempts = Optional.of(parseNumber(line));
            case "max_concurrent" -> maxConcurrent = parseNumber(line);
            case "health_check" -> parseHealthCheck(line);
            case "failfast_all_unhealthy_upstreams" -> failFast = DirectiveArguments.flag(line);
            case "failover" -> {
                failoverCodes.addAll(parseRcodes(line));
                if (failoverCodes.contains(ResponseCode.NOERROR)) {
                    throw line.error("NOERROR cannot be used in failover");
                }
            }
            case "next" -> nextCodes.addAll(parseRcodes(line));
            case "next_on_nodata" -> nextOnNodata = DirectiveArguments.flag(line);
            case "doh_method" -> usePost = isPost(line);
            case "resolver" ->
                    throw line.error(
                            line.keyword() + " is not available in Portolan: leave it out");
            default -> throw line.unknownProperty();
        }
    }

    /**
     * Builds the settings from the parsed options.
     *
     * @throws dev.portolan.dns.corefile.CorefileException if options conflict
     */
    ForwardSettings settings(ForwardZone names, List<UpstreamAddress> upstreams) {
        if (maxAge.isPositive() && maxAge.compareTo(idleTimeout) < 0) {
            throw directive.error("max_age must not be less than expire");
        }
        return new ForwardSettings(
                names,
                upstreams.stream().map(this::applyServerName).toList(),
                common.policy(),
                new ForwardSettings.ConnectionSettings(
                        forceTcp,
                        preferUdp,
                        readTimeout,
                        idleTimeout,
                        maxAge,
                        maxIdle,
                        sourceAddress,
                        tlsSocketFactory(upstreams),
                        usePost),
                new ForwardSettings.HealthCheck(checkInterval, checkRecursion, checkName, maxFails),
                maxAttempts.orElse(2 * upstreams.size()),
                maxConcurrent,
                failFast,
                new ForwardSettings.FailoverRules(failoverCodes, nextCodes, nextOnNodata));
    }

    private UpstreamAddress applyServerName(UpstreamAddress upstream) {
        if (common.serverName().isEmpty() || !upstream.protocol().isSecure()) {
            return upstream;
        }
        if (upstream.serverName().isPresent()) {
            throw directive.error(
                    "upstream "
                            + upstream
                            + " has its own TLS server name; remove that name or tls_servername");
        }
        return upstream.withServerName(common.serverName().get());
    }

    private Optional<SSLSocketFactory> tlsSocketFactory(List<UpstreamAddress> upstreams) {
        boolean needsTls =
                common.hasTlsOptions()
                        || upstreams.stream().anyMatch(upstream -> upstream.protocol().isSecure());
        return needsTls ? Optional.of(common.tls().socketFactory()) : Optional.empty();
    }

    /** Parses {@code health_check DURATION [no_rec] [domain NAME]}. */
    private void parseHealthCheck(Directive line) {
        line.requireMinArgs(1);
        checkInterval = DirectiveArguments.positiveDuration(line, line.args().getFirst());
        for (int i = 1; i < line.args().size(); i++) {
            CorefileToken token = line.args().get(i);
            if (token.text().equals("no_rec")) {
                checkRecursion = false;
            } else if (token.text().equals("domain") && i + 1 < line.args().size()) {
                checkName = DirectiveArguments.parse(line.args().get(++i), DomainName::parse);
            } else {
                throw line.wrongArguments();
            }
        }
    }

    private static boolean isPost(Directive line) {
        return switch (line.singleArg().toUpperCase(Locale.ROOT)) {
            case "POST" -> true;
            case "GET" -> false;
            default -> throw line.error("doh_method must be GET or POST: " + line.singleArg());
        };
    }

    private static int parseNumber(Directive line) {
        return DirectiveArguments.integer(line, 0, Integer.MAX_VALUE);
    }

    private static InetAddress parseAddress(Directive line) {
        String problem = "invalid IP address: \"" + line.singleArg() + "\"";
        return DirectiveArguments.parse(line.singleToken(), InetAddress::ofLiteral, problem);
    }

    private static Set<Integer> parseRcodes(Directive line) {
        line.requireMinArgs(1);
        Set<Integer> codes = new HashSet<>();
        for (CorefileToken token : line.args()) {
            int code = Rcode.value(token.text());
            if (code < 0) {
                throw token.error(token.text() + " is not a valid rcode");
            }
            codes.add(code);
        }
        return codes;
    }
}

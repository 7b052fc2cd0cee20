package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.upstream.ForwardedNames;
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
 * Collects the options in the block of one {@code forward} directive, line by line.
 */
final class ForwardOptions {
    private final Directive directive;
    private final UpstreamOptions common;
    private boolean forceTcp;
    private boolean preferUdp;
    private Duration readTimeout = Duration.ofSeconds(2);
    private Duration expire = Duration.ofSeconds(10);
    private Duration maxAge = Duration.ZERO;
    private int maxIdle;
    private Optional<InetAddress> source = Optional.empty();
    private boolean post = true;
    private int maxFails = 2;
    private Optional<Integer> maxAttempts = Optional.empty();
    private int maxConcurrent;
    private Duration checkInterval = Duration.ofMillis(500);
    private boolean checkRecursion = true;
    private DomainName checkName = DomainName.ROOT;
    private boolean failFast;
    private final Set<Integer> failover = new HashSet<>();
    private final Set<Integer> next = new HashSet<>();
    private boolean nextOnNodata;

    ForwardOptions(Directive directive, UpstreamOptions common) {
        this.directive = directive;
        this.common = common;
    }

    void read(Directive line) {
        if (common.read(line)) {
            return;
        }
        switch (line.word()) {
            case "force_tcp" -> forceTcp = flag(line);
            case "prefer_udp" -> preferUdp = flag(line);
            case "read_timeout" -> readTimeout = positive(line);
            case "expire" -> expire = positive(line);
            case "max_age" -> maxAge = duration(line);
            case "max_idle_conns" -> maxIdle = number(line);
            case "source_address" -> source = Optional.of(address(line));
            case "max_fails" -> maxFails = number(line);
            case "max_connect_attempts" -> maxAttempts = Optional.of(number(line));
            case "max_concurrent" -> maxConcurrent = number(line);
            case "health_check" -> healthCheck(line);
            case "failfast_all_unhealthy_upstreams" -> failFast = flag(line);
            case "failover" -> {
                failover.addAll(codes(line));
                if (failover.contains(ResponseCode.NOERROR)) {
                    throw line.problem("NOERROR cannot be used in failover");
                }
            }
            case "next" -> next.addAll(codes(line));
            case "next_on_nodata" -> nextOnNodata = flag(line);
            case "doh_method" -> post = isPost(line);
            case "resolver" ->
                    throw line.problem(line.word() + " is not available in Portolan: leave it out");
            default -> throw directive.unknown(line);
        }
    }

    /**
 * Builds the settings from the parsed options.
 * @throws dev.portolan.dns.corefile.CorefileException if options conflict
 */
    ForwardSettings settings(ForwardedNames names, List<Destination> upstreams) {
        if (maxAge.isPositive() && maxAge.compareTo(expire) < 0) {
            throw directive.problem("max_age must not be less than expire");
        }
        return new ForwardSettings(
                names,
                upstreams.stream().map(this::named).toList(),
                common.policy(),
                new ForwardSettings.Connecting(
                        forceTcp,
                        preferUdp,
                        readTimeout,
                        expire,
                        maxAge,
                        maxIdle,
                        source,
                        sockets(upstreams),
                        post),
                new ForwardSettings.HealthCheck(checkInterval, checkRecursion, checkName, maxFails),
                maxAttempts.orElse(2 * upstreams.size()),
                maxConcurrent,
                failFast,
                new ForwardSettings.Onward(failover, next, nextOnNodata));
    }

    private Destination named(Destination upstream) {
        if (common.serverName().isEmpty() || !upstream.protocol().isSecure()) {
            return upstream;
        }
        if (upstream.serverName().isPresent()) {
            throw directive.problem(
                    "upstream " + upstream + " has its own TLS server name; remove that name or tls_servername");
        }
        return upstream.named(common.serverName().get());
    }

    private Optional<SSLSocketFactory> sockets(List<Destination> upstreams) {
        boolean isWanted =
                common.mentionsTls()
                        || upstreams.stream().anyMatch(upstream -> upstream.protocol().isSecure());
        return isWanted ? Optional.of(common.tls().sockets()) : Optional.empty();
    }

    /**
 * Parses {@code health_check DURATION [no_rec] [domain NAME]}.
 */
    private void healthCheck(Directive line) {
        if (line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        checkInterval = Words.positive(line, line.args().getFirst());
        for (int i = 1; i < line.args().size(); i++) {
            Token word = line.args().get(i);
            if (word.text().equals("no_rec")) {
                checkRecursion = false;
            } else if (word.text().equals("domain") && i + 1 < line.args().size()) {
                checkName = name(line.args().get(++i));
            } else {
                throw line.wrongArguments();
            }
        }
    }

    private static boolean isPost(Directive line) {
        return switch (line.onlyWord().toUpperCase(Locale.ROOT)) {
            case "POST" -> true;
            case "GET" -> false;
            default -> throw line.problem("doh_method must be GET or POST: " + line.onlyWord());
        };
    }

    private static boolean flag(Directive line) {
        if (!line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        return true;
    }

    private static int number(Directive line) {
        line.onlyWord();
        return Words.number(line.args().getFirst(), 0, Integer.MAX_VALUE);
    }

    private static DomainName name(Token word) {
        try {
            return DomainName.parse(word.text());
        } catch (IllegalArgumentException e) {
            throw Words.problem(word, String.valueOf(e.getMessage()));
        }
    }

    private static InetAddress address(Directive line) {
        try {
            return InetAddress.ofLiteral(line.onlyWord());
        } catch (IllegalArgumentException e) {
            throw line.problem("invalid IP address: \"" + line.onlyWord() + "\"");
        }
    }

    private static Duration duration(Directive line) {
        line.onlyWord();
        return Words.duration(line.args().getFirst());
    }

    private static Duration positive(Directive line) {
        line.onlyWord();
        return Words.positive(line, line.args().getFirst());
    }

    private static Set<Integer> codes(Directive line) {
        if (line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        Set<Integer> codes = new HashSet<>();
        for (Token word : line.args()) {
            int code = Rcode.value(word.text());
            if (code < 0) {
                throw Words.problem(word, word.text() + " is not a valid rcode");
            }
            codes.add(code);
        }
        return codes;
    }
}

package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The protection against spoofed UDP queries: DNS cookies and response rate limiting, as configured by {@link UdpSettings}. Thread-safe.
 */
final class UdpGuard {
    private static final Verdict PASS = new Verdict(Optional.empty(), Optional.empty());
    private static final Verdict MALFORMED =
            new Verdict(
                    Optional.of(Reply.failure(ResponseCode.FORMERR, "", "malformed cookie")),
                    Optional.empty());
    private static final Reply SILENCE = Reply.silence("");
    private static final Reply TO_TCP =
            Reply.bare(ResponseCode.NOERROR, Flags.TRUNCATED, "", "too many replies");

    private final Optional<ServerCookies> cookies;
    private final Optional<ReplyRate> rate;
    private final AtomicInteger limited = new AtomicInteger();
    private final Counter dropped;
    private final Counter truncated;

    private UdpGuard(
            Optional<ServerCookies> cookies, Optional<ReplyRate> rate, MeterRegistry registry) {
        this.cookies = cookies;
        this.rate = rate;
        this.dropped = counter(registry, "dropped");
        this.truncated = counter(registry, "truncated");
    }

    /**
 * Returns a guard, or empty if both cookies and rate limiting are off.
 */
    static Optional<UdpGuard> of(UdpSettings settings, Services services) {
        if (!settings.cookies() && settings.repliesPerSecond() == 0) {
            return Optional.empty();
        }
        Optional<ServerCookies> cookies = Optional.empty();
        if (settings.cookies()) {
            byte[] secret =
                    settings.cookieSecret()
                            .map(HexFormat.of()::parseHex)
                            .orElseGet(UdpGuard::secret);
            cookies = Optional.of(new ServerCookies(secret, services.clock()));
        }
        Optional<ReplyRate> rate =
                settings.repliesPerSecond() == 0
                        ? Optional.empty()
                        : Optional.of(
                                new ReplyRate(
                                        settings.repliesPerSecond(),
                                        new SecureRandom().nextLong(),
                                        System.nanoTime()));
        return Optional.of(new UdpGuard(cookies, rate, services.registry()));
    }

    /**
 * The result of checking a query.
 * @param instead the reply that replaces the answer; empty if the query is allowed
 * @param cookie the cookie to add to the reply
 */
    record Verdict(Optional<Reply> instead, Optional<EdnsOption> cookie) {}

    /**
 * Checks a UDP query. A valid cookie exempts it from the rate limit.
 * @param received the {@link System#nanoTime} at which the query arrived
 */
    Verdict judge(Query query, InetAddress client, long received) {
        Optional<EdnsOption> asked = cookie(query);
        if (asked.isEmpty()) {
            return isWithinRate(client, received)
                    ? PASS
                    : new Verdict(Optional.of(limited()), Optional.empty());
        }
        byte[] address = client.getAddress();
        ServerCookies.Verdict verdict = cookies.get().check(asked.get(), address);
        if (verdict == ServerCookies.Verdict.MALFORMED) {
            return MALFORMED;
        }
        Optional<EdnsOption> given = Optional.of(cookies.get().give(asked.get(), address));
        boolean isFree = verdict == ServerCookies.Verdict.GOOD || isWithinRate(client, received);
        return new Verdict(isFree ? Optional.empty() : Optional.of(limited()), given);
    }

    /**
 * Checks a TCP query, and issues a cookie if the query has one (RFC 7873 §5.2). No rate limit applies, because TCP verifies the source address.
 */
    Verdict greet(Query query, InetAddress client) {
        Optional<EdnsOption> asked = cookie(query);
        if (asked.isEmpty()) {
            return PASS;
        }
        byte[] address = client.getAddress();
        return cookies.get().check(asked.get(), address) == ServerCookies.Verdict.MALFORMED
                ? MALFORMED
                : new Verdict(
                        Optional.empty(), Optional.of(cookies.get().give(asked.get(), address)));
    }

    private Optional<EdnsOption> cookie(Query query) {
        return cookies.isEmpty() || query.edns().isEmpty()
                ? Optional.empty()
                : query.edns().get().option(EdnsOption.COOKIE);
    }

    /**
 * Returns true, and counts the response, if the client's network is within the rate limit.
 */
    boolean isWithinRate(InetAddress client, long received) {
        return rate.isEmpty() || rate.get().allows(client, received);
    }

    private Reply limited() {
        if ((limited.getAndIncrement() & 1) == 0) {
            truncated.increment();
            return TO_TCP;
        }
        dropped.increment();
        return SILENCE;
    }

    private static byte[] secret() {
        byte[] secret = new byte[16];
        new SecureRandom().nextBytes(secret);
        return secret;
    }

    private static Counter counter(MeterRegistry registry, String how) {
        return Counter.builder("portolan_dns_udp_limited")
                .description("Number of rate-limited UDP queries, by whether the response was truncated or dropped.")
                .tag("reply", how)
                .register(registry);
    }
}

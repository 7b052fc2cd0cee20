package dev.portolan.dns.server;

import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.HeaderFlags;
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
 * The protection against spoofed UDP queries: DNS cookies and response rate limiting, as configured
 * by {@link UdpSettings}. Thread-safe.
 */
final class UdpGuard {
    private static final Verdict PASS = new Verdict(Optional.empty(), Optional.empty());
    private static final Verdict MALFORMED =
            new Verdict(
                    Optional.of(Reply.failure(ResponseCode.FORMERR, "", "malformed cookie")),
                    Optional.empty());
    private static final Reply DROP = Reply.drop("");
    private static final Reply RETRY_OVER_TCP =
            Reply.empty(ResponseCode.NOERROR, HeaderFlags.TRUNCATED, "", "too many replies");

    private final Optional<ServerCookies> cookies;
    private final Optional<ResponseRateLimiter> rateLimiter;
    private final AtomicInteger limitedCount = new AtomicInteger();
    private final Counter dropped;
    private final Counter truncated;

    private UdpGuard(
            Optional<ServerCookies> cookies,
            Optional<ResponseRateLimiter> rateLimiter,
            MeterRegistry registry) {
        this.cookies = cookies;
        this.rateLimiter = rateLimiter;
        this.dropped = counter(registry, "dropped");
        this.truncated = counter(registry, "truncated");
    }

    /** Returns a guard, or empty if both cookies and rate limiting are off. */
    static Optional<UdpGuard> of(UdpSettings settings, PluginServices services) {
        if (!settings.cookies() && settings.repliesPerSecond() == 0) {
            return Optional.empty();
        }
        Optional<ServerCookies> cookies = Optional.empty();
        if (settings.cookies()) {
            byte[] secret =
                    settings.cookieSecret()
                            .map(HexFormat.of()::parseHex)
                            .orElseGet(UdpGuard::randomSecret);
            cookies = Optional.of(new ServerCookies(secret, services.clock()));
        }
        Optional<ResponseRateLimiter> rateLimiter =
                settings.repliesPerSecond() == 0
                        ? Optional.empty()
                        : Optional.of(
                                new ResponseRateLimiter(
                                        settings.repliesPerSecond(),
                                        new SecureRandom().nextLong(),
                                        System.nanoTime()));
        return Optional.of(new UdpGuard(cookies, rateLimiter, services.registry()));
    }

    /**
     * The result of checking a query.
     *
     * @param rejection the reply that replaces the answer; empty if the query is allowed
     * @param cookie the cookie to add to the reply
     */
    record Verdict(Optional<Reply> rejection, Optional<EdnsOption> cookie) {}

    /**
     * Checks a UDP query. A valid cookie exempts it from the rate limit.
     *
     * @param receivedNanos the {@link System#nanoTime} at which the query arrived
     */
    Verdict checkUdp(Query query, InetAddress client, long receivedNanos) {
        Optional<EdnsOption> queryCookie = cookie(query);
        if (queryCookie.isEmpty()) {
            return tryAcquire(client, receivedNanos)
                    ? PASS
                    : new Verdict(Optional.of(rateLimitedReply()), Optional.empty());
        }
        byte[] address = client.getAddress();
        ServerCookies.Validity validity = cookies.get().check(queryCookie.get(), address);
        if (validity == ServerCookies.Validity.MALFORMED) {
            return MALFORMED;
        }
        Optional<EdnsOption> responseCookie =
                Optional.of(cookies.get().issue(queryCookie.get(), address));
        boolean isAllowed =
                validity == ServerCookies.Validity.VALID || tryAcquire(client, receivedNanos);
        return new Verdict(
                isAllowed ? Optional.empty() : Optional.of(rateLimitedReply()), responseCookie);
    }

    /**
     * Checks a TCP query, and issues a cookie if the query has one (RFC 7873 §5.2). No rate limit
     * applies, because TCP verifies the source address.
     */
    Verdict checkTcp(Query query, InetAddress client) {
        Optional<EdnsOption> queryCookie = cookie(query);
        if (queryCookie.isEmpty()) {
            return PASS;
        }
        byte[] address = client.getAddress();
        return cookies.get().check(queryCookie.get(), address) == ServerCookies.Validity.MALFORMED
                ? MALFORMED
                : new Verdict(
                        Optional.empty(),
                        Optional.of(cookies.get().issue(queryCookie.get(), address)));
    }

    private Optional<EdnsOption> cookie(Query query) {
        return cookies.isEmpty() || query.edns().isEmpty()
                ? Optional.empty()
                : query.edns().get().option(EdnsOption.COOKIE);
    }

    /** Returns true, and counts the response, if the client's network is within the rate limit. */
    boolean tryAcquire(InetAddress client, long receivedNanos) {
        return rateLimiter.isEmpty() || rateLimiter.get().tryAcquire(client, receivedNanos);
    }

    /**
     * Alternates between truncating and dropping, like BIND's {@code slip 2}. The truncated
     * response makes a genuine client retry over TCP.
     */
    private Reply rateLimitedReply() {
        if ((limitedCount.getAndIncrement() & 1) == 0) {
            truncated.increment();
            return RETRY_OVER_TCP;
        }
        dropped.increment();
        return DROP;
    }

    private static byte[] randomSecret() {
        byte[] secret = new byte[16];
        new SecureRandom().nextBytes(secret);
        return secret;
    }

    private static Counter counter(MeterRegistry registry, String action) {
        return Counter.builder("portolan_dns_udp_limited")
                .description(
                        "Number of rate-limited UDP queries, by whether the response was truncated"
                                + " or dropped.")
                .tag("reply", action)
                .register(registry);
    }
}

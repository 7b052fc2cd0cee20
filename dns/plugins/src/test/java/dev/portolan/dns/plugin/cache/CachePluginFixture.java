package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.fixture.PluginSetupRunner;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A {@code cache} plugin configured from Corefile text, with a stub upstream and a manual clock.
 */
final class CachePluginFixture {
    private final AtomicInteger upstreamQueries = new AtomicInteger();
    private final Plugin plugin;
    private volatile Instant now;
    private volatile Function<Query, Reply> upstream;

    /**
     * Sets up the plugin.
     *
     * @param lines the contents of the directive's block
     */
    CachePluginFixture(String lines, Instant start, Function<Query, Reply> upstream) {
        this.now = start;
        this.upstream = upstream;
        this.plugin =
                PluginSetupRunner.plugin(
                        "cache",
                        new CacheSetup(),
                        "cache {\n" + lines + "\n}",
                        () -> now,
                        new ServerContext());
    }

    void advance(Duration duration) {
        now = now.plus(duration);
    }

    void answerWith(Function<Query, Reply> responder) {
        upstream = responder;
    }

    /** Returns the number of queries that reached the upstream. */
    int upstreamQueries() {
        return upstreamQueries.get();
    }

    Reply resolve(String name) {
        return resolve(Query.of(DomainName.parse(name), RecordType.A));
    }

    Reply resolve(Query query) {
        return plugin.serve(
                DnsTestRequests.of(query),
                request -> {
                    upstreamQueries.incrementAndGet();
                    return upstream.apply(request.query());
                });
    }

    static Function<Query, Reply> address(long ttl) {
        return query ->
                Reply.answer(
                        "test",
                        List.of(
                                ResourceRecord.address(
                                        query.name(), ttl, new byte[] {127, 0, 0, 53})),
                        List.of());
    }

    static Function<Query, Reply> negative(int code, long ttl) {
        return query ->
                Reply.negative(
                        "test",
                        code,
                        ResourceRecord.soa(query.name(), ttl, query.name(), query.name(), 1, 3600));
    }

    static Function<Query, Reply> servfail() {
        return query -> Reply.failure(ResponseCode.SERVFAIL, "test", "no upstream");
    }
}

package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.fixture.Setups;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ServerParts;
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
final class ConfiguredCache {
    private final AtomicInteger asked = new AtomicInteger();
    private final Plugin plugin;
    private volatile Instant now;
    private volatile Function<Query, Reply> rest;

    /**
 * Sets up the plugin.
 * @param lines the contents of the directive's block
 */
    ConfiguredCache(String lines, Instant start, Function<Query, Reply> rest) {
        this.now = start;
        this.rest = rest;
        this.plugin =
                Setups.plugin(
                        new CacheSetup(),
                        "cache {\n" + lines + "\n}",
                        () -> now,
                        new ServerParts());
    }

    void advance(Duration time) {
        now = now.plus(time);
    }

    void answerWith(Function<Query, Reply> other) {
        rest = other;
    }

    /**
 * Returns the number of queries that reached the upstream.
 */
    int asked() {
        return asked.get();
    }

    Reply ask(String name) {
        return ask(Query.of(DomainName.parse(name), RecordType.A));
    }

    Reply ask(Query query) {
        return plugin.serve(
                Requests.of(query),
                request -> {
                    asked.incrementAndGet();
                    return rest.apply(request.query());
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

    static Function<Query, Reply> nothing(int code, long ttl) {
        return query ->
                Reply.negative(
                        "test",
                        code,
                        ResourceRecord.soa(query.name(), ttl, query.name(), query.name(), 1, 3600));
    }

    static Function<Query, Reply> failure() {
        return query -> Reply.failure(ResponseCode.SERVFAIL, "test", "no upstream");
    }
}

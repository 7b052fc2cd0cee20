package dev.portolan.dns.plugin.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;

class CachePluginTest {
    private static final DomainName NAME = DomainName.parse("www.example.org.");
    private static final DomainName ZONE = DomainName.parse("example.org.");

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private Instant now = Instant.EPOCH;
    private int upstreamQueries;
    private Reply upstreamResponse = positive(60);

    private final CachePlugin cache =
            new CachePlugin(
                    new CacheSettings(
                            List.of(DomainName.ROOT),
                            new CacheSettings.Retention(1024, 3600, 5, List.of()),
                            new CacheSettings.Retention(1024, 1800, 5, List.of()),
                            Duration.ofSeconds(5),
                            false,
                            CacheSettings.Prefetch.DISABLED,
                            CacheSettings.ServeStale.DISABLED),
                    new PluginServices(registry, () -> now, new SplittableRandom(1)),
                    "");
    private final QueryHandler next =
            request -> {
                upstreamQueries++;
                return upstreamResponse;
            };

    @Test
    void cacheHitHasRemainingTtl() {
        resolve(NAME);
        now = now.plusSeconds(20);

        Reply reply = resolve(NAME);

        assertThat(upstreamQueries).isEqualTo(1);
        assertThat(reply.answers()).extracting(ResourceRecord::ttl).containsExactly(40L);
        assertThat(
                        registry.counter(
                                        "coredns_cache_hits",
                                        "server",
                                        "dns://:53",
                                        "zones",
                                        ".",
                                        "view",
                                        "",
                                        "type",
                                        "success")
                                .count())
                .isEqualTo(1);
    }

    @Test
    void queriesUpstreamAgainAfterExpiry() {
        resolve(NAME);
        now = now.plusSeconds(60);

        resolve(NAME);

        assertThat(upstreamQueries).isEqualTo(2);
    }

    @Test
    void cacheHitPreservesCaseOfQueryName() {
        resolve(NAME);

        Reply reply = resolve(DomainName.parse("WWW.Example.ORG."));

        assertThat(upstreamQueries).isEqualTo(1);
        assertThat(reply.answers().getFirst().owner().toString()).isEqualTo("WWW.Example.ORG.");
    }

    @Test
    void cachesNegativeResponseForSoaMinimum() {
        var soa = ResourceRecord.soa(ZONE, 300, ZONE, ZONE, 1, 30);
        upstreamResponse = Reply.negative("test", ResponseCode.NXDOMAIN, soa);
        resolve(NAME);
        now = now.plusSeconds(29);
        assertThat(resolve(NAME).code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(upstreamQueries).isEqualTo(1);

        now = now.plusSeconds(1);
        resolve(NAME);
        assertThat(upstreamQueries).isEqualTo(2);
    }

    @Test
    void cachesServfailForFiveSeconds() {
        upstreamResponse = Reply.failure(ResponseCode.SERVFAIL, "test", "down");
        resolve(NAME);
        now = now.plusSeconds(4);
        resolve(NAME);
        assertThat(upstreamQueries).isEqualTo(1);

        now = now.plusSeconds(1);
        resolve(NAME);
        assertThat(upstreamQueries).isEqualTo(2);
    }

    @Test
    void doesNotCacheClientSpecificResponse() {
        upstreamResponse = positive(60).forThisClientOnly();
        resolve(NAME);
        resolve(NAME);

        assertThat(upstreamQueries).isEqualTo(2);
    }

    private Reply resolve(DomainName name) {
        return cache.serve(DnsTestRequests.of(Query.of(name, RecordType.A)), next);
    }

    private static Reply positive(long ttl) {
        return Reply.answer(
                "test",
                List.of(ResourceRecord.address(NAME, ttl, new byte[] {10, 0, 0, 1})),
                List.of());
    }
}

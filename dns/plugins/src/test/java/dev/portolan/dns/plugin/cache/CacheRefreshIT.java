package dev.portolan.dns.plugin.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/**
 * Tests stale serving, prefetching and response reuse in the {@code cache} plugin. A stale response
 * carries Extended DNS Error 3, or 19 for NXDOMAIN. With {@code verify [TIMEOUT [TTL [RECHECK]]]}
 * the plugin tries a refresh before it serves an expired entry, and backs off for RECHECK if that
 * fails.
 */
class CacheRefreshIT {
    private static final String NAME = "www.example.org.";

    @Test
    void marksStaleAnswerAndRefreshesInBackground() {
        CachePluginFixture cache =
                cacheWithExpiredEntry("serve_stale", CachePluginFixture.address(60));
        cache.answerWith(CachePluginFixture.address(90));

        Reply stale = cache.resolve(NAME);

        assertThat(stale.options()).containsExactly(EdnsOption.extendedError(3, ""));
        assertThat(stale.answers()).extracting(ResourceRecord::ttl).containsExactly(0L);
        Awaitility.await()
                .untilAsserted(() ->
                        assertThat(cache.resolve(NAME).answers())
                                .extracting(ResourceRecord::ttl)
                                .containsExactly(90L));
        assertThat(cache.resolve(NAME).options()).isEmpty();
    }

    @Test
    void marksStaleNxdomain() {
        CachePluginFixture cache =
                cacheWithExpiredEntry(
                        "serve_stale 1h verify",
                        CachePluginFixture.negative(ResponseCode.NXDOMAIN, 60));
        cache.answerWith(CachePluginFixture.servfail());

        Reply stale = cache.resolve(NAME);

        assertThat(stale.code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(stale.options()).containsExactly(EdnsOption.extendedError(19, ""));
        assertThat(cache.resolve(NAME).code()).isEqualTo(ResponseCode.NXDOMAIN);
    }

    @Test
    void backsOffAfterFailedRefresh() {
        CachePluginFixture cache =
                cacheWithExpiredEntry(
                        "serve_stale 1h verify 0 0 30s", CachePluginFixture.address(60));
        cache.answerWith(CachePluginFixture.servfail());

        cache.resolve(NAME);
        cache.resolve(NAME);
        assertThat(cache.upstreamQueries()).isEqualTo(2);

        cache.advance(Duration.ofSeconds(30));
        cache.resolve(NAME);
        assertThat(cache.upstreamQueries()).isEqualTo(3);
    }

    @Test
    void servesStaleAnswerWhenVerifyTimesOut() {
        CachePluginFixture cache =
                cacheWithExpiredEntry("serve_stale 1h verify 10ms", CachePluginFixture.address(60));
        var release = new CountDownLatch(1);
        cache.answerWith(query -> {
            try {
                release.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return CachePluginFixture.address(90).apply(query);
        });

        assertThat(cache.resolve(NAME).options()).hasSize(1);

        release.countDown();
        Awaitility.await().until(() -> cache.resolve(NAME).options().isEmpty());
    }

    @Test
    void preferPositiveServesStaleAnswerOverNewerNxdomain() {
        CachePluginFixture cache =
                cacheWithExpiredEntry(
                        "serve_stale 1h verify\nserve_stale_policy prefer_positive",
                        CachePluginFixture.address(60));
        cache.answerWith(CachePluginFixture.negative(ResponseCode.NXDOMAIN, 60));

        assertThat(cache.resolve(NAME).answers()).hasSize(1);
        assertThat(cache.resolve(NAME).answers()).hasSize(1);
    }

    @Test
    void newerNxdomainReplacesStaleAnswerByDefault() {
        CachePluginFixture cache =
                cacheWithExpiredEntry("serve_stale 1h verify", CachePluginFixture.address(60));
        cache.answerWith(CachePluginFixture.negative(ResponseCode.NXDOMAIN, 60));

        assertThat(cache.resolve(NAME).code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(cache.resolve(NAME).code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(cache.upstreamQueries()).isEqualTo(2);
    }

    @Test
    void prefetchesPopularEntryBeforeExpiry() {
        var cache =
                new CachePluginFixture(
                        "prefetch 2 1m 50%", Instant.EPOCH, CachePluginFixture.address(60));
        cache.resolve(NAME);
        cache.resolve(NAME);
        assertThat(cache.upstreamQueries()).isEqualTo(1);

        cache.advance(Duration.ofSeconds(31));
        assertThat(cache.resolve(NAME).answers())
                .extracting(ResourceRecord::ttl)
                .containsExactly(29L);

        Awaitility.await()
                .untilAsserted(() ->
                        assertThat(cache.resolve(NAME).answers())
                                .extracting(ResourceRecord::ttl)
                                .containsExactly(60L));
        assertThat(cache.upstreamQueries()).isEqualTo(2);
    }

    @Test
    void setsAdFlagOnlyForClientsThatRequestIt() {
        var cache =
                new CachePluginFixture(
                        "",
                        Instant.EPOCH,
                        query ->
                                CachePluginFixture.address(60)
                                        .apply(query)
                                        .withFlag(
                                                HeaderFlags.AUTHENTIC_DATA,
                                                (query.flags() & HeaderFlags.AUTHENTIC_DATA) != 0));
        Query plain = Query.of(DomainName.parse(NAME), RecordType.A);
        Query withAdFlag = plain.withFlag(HeaderFlags.AUTHENTIC_DATA, true);

        assertThat(hasAdFlag(cache.resolve(plain))).isFalse();
        assertThat(hasAdFlag(cache.resolve(withAdFlag))).isTrue();
        assertThat(hasAdFlag(cache.resolve(plain))).isFalse();
        assertThat(cache.upstreamQueries()).isEqualTo(1);
    }

    @Test
    void reusesResponseObjectWithinOneSecond() {
        var cache = new CachePluginFixture("", Instant.EPOCH, CachePluginFixture.address(60));
        cache.resolve(NAME);

        assertThat(cache.resolve(NAME)).isSameAs(cache.resolve(NAME));
    }

    private static boolean hasAdFlag(Reply reply) {
        return (reply.flags() & HeaderFlags.AUTHENTIC_DATA) != 0;
    }

    private static CachePluginFixture cacheWithExpiredEntry(
            String settings, Function<Query, Reply> initialUpstream) {
        var cache = new CachePluginFixture(settings, Instant.EPOCH, initialUpstream);
        cache.resolve(NAME);
        cache.advance(Duration.ofSeconds(90));
        return cache;
    }
}

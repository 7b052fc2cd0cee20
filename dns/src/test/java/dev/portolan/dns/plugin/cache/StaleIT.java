package dev.portolan.dns.plugin.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Flags;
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
 * Tests stale serving, prefetching and response reuse in the {@code cache} plugin.
 */
class StaleIT {
    private static final String NAME = "www.example.org.";

    @Test
    void anExpiredAnswerSaysThatItIsOneAndIsRenewedBehindTheClientsBack() {
        ConfiguredCache cache = expired("serve_stale", ConfiguredCache.address(60));
        cache.answerWith(ConfiguredCache.address(90));

        Reply stale = cache.ask(NAME);

        assertThat(stale.options()).containsExactly(EdnsOption.extendedError(3, ""));
        assertThat(stale.answers()).extracting(ResourceRecord::ttl).containsExactly(0L);
        Awaitility.await()
                .untilAsserted(() ->
                        assertThat(cache.ask(NAME).answers())
                                .extracting(ResourceRecord::ttl)
                                .containsExactly(90L));
        assertThat(cache.ask(NAME).options()).isEmpty();
    }

    @Test
    void anExpiredNxdomainSaysSoToo() {
        ConfiguredCache cache =
                expired(
                        "serve_stale 1h verify",
                        ConfiguredCache.nothing(ResponseCode.NXDOMAIN, 60));
        cache.answerWith(ConfiguredCache.failure());

        Reply stale = cache.ask(NAME);

        assertThat(stale.code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(stale.options()).containsExactly(EdnsOption.extendedError(19, ""));
        assertThat(cache.ask(NAME).code()).isEqualTo(ResponseCode.NXDOMAIN);
    }

    @Test
    void afterAFailureNobodyIsAskedForAWhile() {
        ConfiguredCache cache =
                expired("serve_stale 1h verify 0 0 30s", ConfiguredCache.address(60));
        cache.answerWith(ConfiguredCache.failure());

        cache.ask(NAME);
        cache.ask(NAME);
        assertThat(cache.asked()).isEqualTo(2);

        cache.advance(Duration.ofSeconds(30));
        cache.ask(NAME);
        assertThat(cache.asked()).isEqualTo(3);
    }

    @Test
    void whoTakesTooLongIsNotWaitedFor() {
        ConfiguredCache cache = expired("serve_stale 1h verify 10ms", ConfiguredCache.address(60));
        var release = new CountDownLatch(1);
        cache.answerWith(query -> {
            try {
                release.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return ConfiguredCache.address(90).apply(query);
        });

        assertThat(cache.ask(NAME).options()).hasSize(1);

        release.countDown();
        Awaitility.await().until(() -> cache.ask(NAME).options().isEmpty());
    }

    @Test
    void aNewerDenialDoesNotHideAnOlderAnswerWherePositiveOnesArePreferred() {
        ConfiguredCache cache =
                expired(
                        "serve_stale 1h verify\nserve_stale_policy prefer_positive",
                        ConfiguredCache.address(60));
        cache.answerWith(ConfiguredCache.nothing(ResponseCode.NXDOMAIN, 60));

        assertThat(cache.ask(NAME).answers()).hasSize(1);
        assertThat(cache.ask(NAME).answers()).hasSize(1);
    }

    @Test
    void aNewerDenialCountsOtherwise() {
        ConfiguredCache cache = expired("serve_stale 1h verify", ConfiguredCache.address(60));
        cache.answerWith(ConfiguredCache.nothing(ResponseCode.NXDOMAIN, 60));

        assertThat(cache.ask(NAME).code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(cache.ask(NAME).code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(cache.asked()).isEqualTo(2);
    }

    @Test
    void whatIsPopularIsAskedForBeforeItExpires() {
        var cache =
                new ConfiguredCache(
                        "prefetch 2 1m 50%", Instant.EPOCH, ConfiguredCache.address(60));
        cache.ask(NAME);
        cache.ask(NAME);
        assertThat(cache.asked()).isEqualTo(1);

        cache.advance(Duration.ofSeconds(31));
        assertThat(cache.ask(NAME).answers()).extracting(ResourceRecord::ttl).containsExactly(29L);

        Awaitility.await()
                .untilAsserted(() ->
                        assertThat(cache.ask(NAME).answers())
                                .extracting(ResourceRecord::ttl)
                                .containsExactly(60L));
        assertThat(cache.asked()).isEqualTo(2);
    }

    @Test
    void onlyWhoKnowsOfDnssecIsToldThatDataWereValidated() {
        var cache =
                new ConfiguredCache(
                        "",
                        Instant.EPOCH,
                        query ->
                                ConfiguredCache.address(60)
                                        .apply(query)
                                        .with(
                                                Flags.AUTHENTIC_DATA,
                                                (query.flags() & Flags.AUTHENTIC_DATA) != 0));
        Query plain = Query.of(DomainName.parse(NAME), RecordType.A);
        Query curious = plain.with(Flags.AUTHENTIC_DATA, true);

        assertThat(isAuthentic(cache.ask(plain))).isFalse();
        assertThat(isAuthentic(cache.ask(curious))).isTrue();
        assertThat(isAuthentic(cache.ask(plain))).isFalse();
        assertThat(cache.asked()).isEqualTo(1);
    }

    @Test
    void withinOneSecondAllAreGivenTheSameReply() {
        var cache = new ConfiguredCache("", Instant.EPOCH, ConfiguredCache.address(60));
        cache.ask(NAME);

        assertThat(cache.ask(NAME)).isSameAs(cache.ask(NAME));
    }

    private static boolean isAuthentic(Reply reply) {
        return (reply.flags() & Flags.AUTHENTIC_DATA) != 0;
    }

    private static ConfiguredCache expired(String settings, Function<Query, Reply> first) {
        var cache = new ConfiguredCache(settings, Instant.EPOCH, first);
        cache.ask(NAME);
        cache.advance(Duration.ofSeconds(90));
        return cache;
    }
}

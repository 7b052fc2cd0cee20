package dev.portolan.dns.plugin.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Tests that the cache is bounded by memory as well as by entry count. A capacity of 1,024 gives
 * each of the 256 shards four entries and 32 KiB, so a shard holds one response of 60 records and
 * none of 200.
 */
class ResponseLruCacheTest {
    @ParameterizedTest
    @CsvSource({"1, 1024", "60, 256", "200, 0"})
    void holdsFewerEntriesWhenResponsesAreLarge(int records, int expected) {
        var cache = new ResponseLruCache(1024);
        Reply reply =
                Reply.answer(
                        "",
                        Collections.nCopies(
                                records, ResourceRecord.txt(DomainName.ROOT, 1, "x".repeat(255))),
                        List.of());
        for (int i = 0; i < 10_000; i++) {
            cache.put(
                    ResponseLruCache.Key.of(Query.of(DomainName.parse("n" + i), RecordType.TXT)),
                    new ResponseCacheEntry(
                            reply, CacheCategory.POSITIVE, true, 0, 1, Optional.empty()));
        }
        assertThat(cache.size()).isEqualTo(expected);
    }
}

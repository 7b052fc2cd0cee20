package dev.portolan.dns.plugin.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.zone.AnswerRules;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the TTL of stale responses. The default is 0 as in CoreDNS, or 30 seconds (RFC 8767 §4) if
 * the {@code strict} directive selects the RFC rules. The duration after {@code immediate} sets the
 * TTL, but the first one after {@code verify} is a timeout.
 */
class ServeStaleParserTest {
    @ParameterizedTest
    @CsvSource({
        "serve_stale,                  COREDNS, 0",
        "serve_stale,                  RFC,     30",
        "serve_stale 1h immediate 10s, RFC,     10",
        "serve_stale 1h verify 1s,     RFC,     30",
    })
    void staleTtlDefaultsToZeroOrThirtySecondsWhenStrict(
            String line, AnswerRules rules, long seconds) {
        Directive cache =
                Corefile.parse(". {\ncache {\n" + line + "\n}\n}")
                        .blocks()
                        .getFirst()
                        .named("cache")
                        .getFirst();

        assertThat(ServeStaleParser.parse(cache.block().getFirst(), rules).ttlSeconds())
                .isEqualTo(seconds);
    }
}

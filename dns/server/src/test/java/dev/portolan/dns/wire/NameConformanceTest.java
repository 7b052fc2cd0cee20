package dev.portolan.dns.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.plugin.IpLiteral;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Checks joining names, trimming zones and parsing reverse names against CoreDNS. */
class NameConformanceTest {
    private static final Set<String> KINDS = Set.of("name-join", "trim-zone", "reverse-name");
    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<JsonNode> cases() {
        return ConformanceCases.select("dns", node -> KINDS.contains(node.path("kind").asText()))
                .stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void matchesCoreDnsTestTable(JsonNode testCase) {
        JsonNode row = testCase.path("fields");
        switch (testCase.path("kind").asText()) {
            case "name-join" -> checkJoin(row);
            case "trim-zone" -> checkTrimZone(row);
            default -> {
                if (row.has("reverseName")) {
                    checkReverseAddress(row);
                } else {
                    checkReverseFamily(row);
                }
            }
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("names", PASSED.get(), 0);
    }

    private static void checkJoin(JsonNode row) {
        List<String> labels = new ArrayList<>();
        row.path("in").forEach(label -> labels.add(label.asText()));
        DomainName name = DomainName.parse(labels.removeLast());
        for (String label : labels.reversed()) {
            name = DomainName.below(name, label.split("\\."));
        }

        assertThat(name).hasToString(row.path("out").asText());
    }

    private static void checkTrimZone(JsonNode row) {
        DomainName name = DomainName.parse(row.path("qname").asText());
        DomainName zone = DomainName.parse(row.path("zone").asText());
        if (row.path("err").isNull()) {
            assertThat(String.join(".", name.labelsBelow(zone)))
                    .isEqualTo(row.path("expected").asText());
        } else {
            assertThat(name.isWithin(zone) && !name.equals(zone)).isFalse();
        }
    }

    private static void checkReverseAddress(JsonNode row) {
        String actual;
        try {
            actual =
                    ReverseZones.addressOf(DomainName.parse(row.path("reverseName").asText()))
                            .map(IpLiteral::format)
                            .orElse("");
        } catch (IllegalArgumentException e) {
            actual = "";
        }
        assertThat(actual).isEqualTo(row.path("expectedAddress").asText());
    }

    private static void checkReverseFamily(JsonNode row) {
        DomainName name = DomainName.parse(row.path("name").asText());
        int family =
                name.isWithin(DomainName.parse("in-addr.arpa."))
                        ? 1
                        : name.isWithin(DomainName.parse("ip6.arpa.")) ? 2 : 0;
        assertThat(family).isEqualTo(row.path("expected").asInt());
    }
}

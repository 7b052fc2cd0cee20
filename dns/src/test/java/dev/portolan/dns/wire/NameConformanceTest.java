package dev.portolan.dns.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.plugin.IpLiteral;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Checks joining names, trimming zones and parsing reverse names against CoreDNS.
 */
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class NameConformanceTest {
    private static final Set<String> KINDS = Set.of("name-join", "trim-zone", "reverse-name");
    private static final AtomicInteger PASSED = new AtomicInteger();

    static Stream<JsonNode> cases() {
        return Cases.select("dns-cases.json", node -> KINDS.contains(node.path("kind").asText()))
                .stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void doesWhatTheTableSays(JsonNode given) {
        JsonNode row = given.path("fields");
        switch (given.path("kind").asText()) {
            case "name-join" -> join(row);
            case "trim-zone" -> trim(row);
            default -> {
                if (row.has("reverseName")) {
                    address(row);
                } else {
                    tree(row);
                }
            }
        }
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        Cases.report("names", PASSED.get(), 0);
    }

    private static void join(JsonNode row) {
        List<String> labels = new ArrayList<>();
        row.path("in").forEach(label -> labels.add(label.asText()));
        DomainName name = DomainName.parse(labels.removeLast());
        for (String label : labels.reversed()) {
            name = DomainName.below(name, label.split("\\."));
        }

        assertThat(name).hasToString(row.path("out").asText());
    }

    private static void trim(JsonNode row) {
        DomainName name = DomainName.parse(row.path("qname").asText());
        DomainName zone = DomainName.parse(row.path("zone").asText());
        if (row.path("err").isNull()) {
            assertThat(String.join(".", name.labelsBelow(zone)))
                    .isEqualTo(row.path("expected").asText());
        } else {
            assertThat(name.isWithin(zone) && !name.equals(zone)).isFalse();
        }
    }

    private static void address(JsonNode row) {
        String found;
        try {
            found =
                    ReverseZones.addressOf(DomainName.parse(row.path("reverseName").asText()))
                            .map(IpLiteral::text)
                            .orElse("");
        } catch (IllegalArgumentException e) {
            found = "";
        }
        assertThat(found).isEqualTo(row.path("expectedAddress").asText());
    }

    private static void tree(JsonNode row) {
        DomainName name = DomainName.parse(row.path("name").asText());
        int family =
                name.isWithin(DomainName.parse("in-addr.arpa."))
                        ? 1
                        : name.isWithin(DomainName.parse("ip6.arpa.")) ? 2 : 0;
        assertThat(family).isEqualTo(row.path("expected").asInt());
    }
}

package dev.portolan.dns.conformance;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.ConformanceData;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Selects DNS conformance cases from {@link ConformanceData}, and reports how many ran. A case is a
 * JSON object that was recorded from CoreDNS or extracted from one of its table-driven Go tests.
 */
public final class ConformanceCases {

    private ConformanceCases() {}

    public static List<JsonNode> select(String suite, Predicate<JsonNode> filter) {
        return ConformanceData.cases(suite).stream().filter(filter).toList();
    }

    /**
     * Returns a case's scenario: its {@code table} field, or the table in a source such as {@code
     * x_test.go:TABLE#ROW}.
     */
    public static String table(JsonNode testCase) {
        return testCase.path("table")
                .asText(testCase.path("source").asText().replaceAll(".*:|#.*", ""));
    }

    /**
     * Returns the reason for each excluded case by ID, read from a resource with {@code ID reason}
     * lines.
     */
    public static Map<String, String> exclusions(String resource) {
        Map<String, String> reasons = new TreeMap<>();
        try (InputStream in =
                ConformanceCases.class.getResourceAsStream("/conformance/" + resource)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            text.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> {
                        String[] parts = line.split(" ", 2);
                        reasons.put(parts[0], parts[1]);
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return reasons;
    }

    /** Prints a summary line to the test's output. */
    public static void report(String suite, int passed, int excluded) {
        System.out.println(
                "conformance suite=" + suite + " passed=" + passed + " excluded=" + excluded);
    }
}

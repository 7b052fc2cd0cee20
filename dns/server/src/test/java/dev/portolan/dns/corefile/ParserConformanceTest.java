package dev.portolan.dns.corefile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Compares tokens, line numbers and error messages with the recorded output of CoreDNS's parser.
 */
class ParserConformanceTest {
    /** The kinds of cases that were recorded without a list of valid directives. */
    private static final Set<String> ANY_DIRECTIVE =
            Set.of(
                    "parser-json",
                    "parser-one-block",
                    "parser-all-blocks",
                    "lexer",
                    "env-substitution");

    private static final AtomicInteger PASSED = new AtomicInteger();

    @TempDir static Path directory;

    @BeforeAll
    static void writeImportedFiles() throws IOException {
        ObjectNode files = ConformanceData.dnsFixture("imports").deepCopy();
        ConformanceData.dnsFixture("caddy.testdata").forEachEntry(files::set);
        Files.createDirectories(directory.resolve("testdata"));
        for (Map.Entry<String, JsonNode> file : files.properties()) {
            Files.writeString(
                    directory.resolve("testdata").resolve(file.getKey()), file.getValue().asText());
        }
    }

    static Stream<Case> cases() {
        return ConformanceCases.select("corefile", node -> node.has("parse")).stream()
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void parsesLikeCoreDns(Case testCase) {
        String expected = testCase.expected();

        assertThat(testCase.actual(directory.resolve("Corefile").toString())).isEqualTo(expected);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("corefile-parse", PASSED.get(), 0);
    }

    record Case(JsonNode json) {
        String expected() {
            String error = json.at("/parse/error").asText();
            if (!error.isEmpty()) {
                return error;
            }
            List<String> lines = new ArrayList<>();
            for (JsonNode block : json.at("/parse/blocks")) {
                List<String> keys = new ArrayList<>();
                block.path("keys").forEach(key -> keys.add(key.asText()));
                Map<String, List<String>> directives = new HashMap<>();
                block.path("directives")
                        .properties()
                        .forEach(entry -> {
                            List<String> tokens = new ArrayList<>();
                            entry.getValue()
                                    .forEach(token ->
                                            tokens.add(
                                                    token.get(0).asInt()
                                                            + ":"
                                                            + token.get(1).asText()));
                            directives.put(entry.getKey(), tokens);
                        });
                lines.add(keys + " " + new java.util.TreeMap<>(directives));
            }
            return String.join("\n", lines);
        }

        String actual(String file) {
            String input = json.path("input").asText();
            if (json.path("kind").asText().equals("plugin-setup")) {
                input = ". {\n" + input + "\n}";
            }
            Map<String, String> environment = new HashMap<>();
            json.path("env")
                    .properties()
                    .forEach(entry -> environment.put(entry.getKey(), entry.getValue().asText()));
            boolean allowsAnyDirective = ANY_DIRECTIVE.contains(json.path("kind").asText());
            try {
                List<String> lines = new ArrayList<>();
                for (ServerBlock block :
                        Corefile.parse(
                                file,
                                input,
                                name -> allowsAnyDirective || KnownDirectives.NAMES.contains(name),
                                environment)) {
                    Map<String, List<String>> directives = new java.util.TreeMap<>();
                    block.directives()
                            .forEach((name, tokens) ->
                                    directives.put(
                                            name,
                                            tokens.stream()
                                                    .map(token -> token.line() + ":" + token.text())
                                                    .toList()));
                    lines.add(
                            block.keys().stream().map(CorefileToken::text).toList()
                                    + " "
                                    + directives);
                }
                return String.join("\n", lines);
            } catch (CorefileException e) {
                return e.problems().getFirst().toString().replace(file, "Corefile");
            }
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("kind").asText();
        }
    }
}

package dev.portolan.api.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Refuses any change of a schema after which a stored object or a client could fail. With {@code
 * -Dportolan.record=true}, adds what is new to the contract, which a release does.
 */
final class ApiCompatibilityTest {
    private static final Path CONTRACT =
            Path.of("src/test/resources/dev/portolan/api/schema/recorded-fields.txt");

    @Test
    void schemasKeepTheRecordedContract() throws IOException {
        Map<String, JsonNode> present = new TreeMap<>();
        ApiField.all()
                .forEach(field ->
                        present.put(field.kind().version() + "/" + field.path(), describe(field)));

        assertThat(breaks(parse(Files.readAllLines(CONTRACT)), present)).isEmpty();
        if (Boolean.getBoolean("portolan.record")) {
            Files.write(
                    CONTRACT,
                    present.entrySet().stream()
                            .map(field -> field.getKey() + " " + field.getValue())
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    A.b {'type':'STRING'}          | A.c {'type':'STRING'}                 | A.b was removed
                    A.b {'type':'STRING'}          | A.b {'type':'INTEGER'}                | A.b has another type
                    A.b {'default':1}              | A.b {}                                | A.b has another default
                    A.b {}                         | A.b {'pattern':'a'}                   | A.b has another pattern
                    A.b {'enum':['x','y']}         | A.b {'enum':['x']}                    | A.b allows fewer values
                    A.b {}                         | A.b {'enum':['x']}                    | A.b allows fewer values
                    A.b {'minimum':0}              | A.b {'minimum':1}                     | A.b allows fewer values
                    A.b {}                         | A.b {'maximum':1}                     | A.b allows fewer values
                    A.b {'maxLength':9}            | A.b {'maxLength':8}                   | A.b allows fewer values
                    A.b {}                         | A.b {'minItems':1}                    | A.b allows fewer values
                    A {'offers':['status','pl']}   | A {'offers':['status']}               | A no longer offers "pl"
                    A {'offers':['status']}        | A {'offers':['status','pl']}          |
                    A.b {}                         | A.b {'required':true}                 | A.b is newly required
                    A {}                           | A {};A.b {'required':true}            | A.b is newly required
                    A {}                           | A {};A.b {};A.b.c {'required':true}   |
                    A.b {'enum':['x'],'maximum':1} | A.b {'enum':['x','y'],'maximum':2}    |
                    """)
    void tellsBreakingFromCompatibleChanges(String before, String after, String problem) {
        assertThat(
                        breaks(
                                parse(List.of(before.replace('\'', '"'))),
                                parse(List.of(after.replace('\'', '"').split(";", -1)))))
                .isEqualTo(problem == null ? List.of() : List.of(problem));
    }

    private static List<String> breaks(
            Map<String, JsonNode> recorded, Map<String, JsonNode> present) {
        List<String> problems = new ArrayList<>();
        recorded.forEach((path, before) -> {
            JsonNode after = present.get(path);
            if (after == null) {
                problems.add(path + " was removed");
                return;
            }
            for (String keyword :
                    List.of("type", "format", "pattern", "default", "merge", "served")) {
                if (!before.path(keyword).toString().equals(after.path(keyword).toString())) {
                    problems.add(path + " has another " + keyword);
                }
            }
            List<JsonNode> offers = after.path("offers").valueStream().toList();
            before.path("offers")
                    .valueStream()
                    .filter(name -> !offers.contains(name))
                    .forEach(name -> problems.add(path + " no longer offers " + name));
            if (isNarrower(before, after)) {
                problems.add(path + " allows fewer values");
            }
        });
        present.forEach((path, after) -> {
            if (after.has("required")
                    && recorded.keySet().stream()
                            .anyMatch(known ->
                                    known.equals(path)
                                            || known.equals(
                                                    path.substring(0, path.lastIndexOf('.'))))
                    && !(recorded.containsKey(path) && recorded.get(path).has("required"))) {
                problems.add(path + " is newly required");
            }
        });
        return problems;
    }

    private static boolean isNarrower(JsonNode before, JsonNode after) {
        List<JsonNode> values = after.path("enum").valueStream().toList();
        double infinity = Double.POSITIVE_INFINITY;
        return (after.has("enum")
                        && !(before.has("enum")
                                && before.get("enum").valueStream().allMatch(values::contains)))
                || Stream.of("minimum", "minLength", "minItems")
                        .anyMatch(bound ->
                                after.path(bound).asDouble(-infinity)
                                        > before.path(bound).asDouble(-infinity))
                || Stream.of("maximum", "maxLength", "maxItems")
                        .anyMatch(bound ->
                                after.path(bound).asDouble(infinity)
                                        < before.path(bound).asDouble(infinity));
    }

    private static Map<String, JsonNode> parse(List<String> lines) {
        Map<String, JsonNode> fields = new TreeMap<>();
        for (String line : lines) {
            String[] parts = line.split(" ", 2);
            fields.put(parts[0], Document.parse(parts[1]).node());
        }
        return fields;
    }

    private static JsonNode describe(ApiField field) {
        ObjectNode facts = Json.mapper().createObjectNode();
        ServedKind kind = field.kind();
        if (field.path().equals(kind.kind())) {
            facts.put(
                    "served",
                    "%s %s %s"
                            .formatted(
                                    kind.group(),
                                    kind.plural(),
                                    kind.namespaced() ? "Namespaced" : "Cluster"));
            facts.set("offers", Json.array(offersOf(kind)));
        }
        switch (field.schema()) {
            case Schema.Scalar scalar -> {
                facts.put("type", scalar.type().name());
                if (!scalar.format().isEmpty()) {
                    facts.put("format", scalar.format());
                }
                scalar.enumValues().forEach(value -> facts.withArrayProperty("enum").add(value));
                scalar.pattern().ifPresent(pattern -> facts.put("pattern", pattern.pattern()));
                scalar.minimum().ifPresent(minimum -> facts.put("minimum", minimum.longValue()));
                scalar.maximum().ifPresent(maximum -> facts.put("maximum", maximum.longValue()));
                SchemaWriter.writeSize(scalar.length(), "Length", facts);
            }
            case Schema.ArraySchema list -> {
                facts.put("type", "LIST").put("merge", list.listType() + "" + list.keys());
                SchemaWriter.writeSize(list.size(), "Items", facts);
            }
            case Schema.ObjectSchema object ->
                    facts.put("type", object.isAtomic() ? "ATOMIC_OBJECT" : "OBJECT");
            case Schema.Any _, Schema.Ref _ ->
                    facts.put("type", field.schema().isAtomic() ? "ATOMIC_ANY" : "ANY");
        }
        field.defaultValue().ifPresent(value -> facts.set("default", value));
        return field.isRequired() ? facts.put("required", true) : facts;
    }

    /** Returns the other names and the subresources, which scripts may use. */
    private static List<String> offersOf(ServedKind kind) {
        List<String> offers = new ArrayList<>(List.of(kind.names().singular()));
        offers.addAll(kind.names().shortNames());
        offers.addAll(kind.names().categories());
        if (kind.hasStatus()) {
            offers.add("/status");
        }
        kind.scale().ifPresent(_ -> offers.add("/scale"));
        return offers;
    }
}

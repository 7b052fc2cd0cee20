package dev.portolan.model.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Checks that a document backed by bytes behaves exactly like one backed by a tree. */
class PackedDocumentTest {
    private static final int DOCUMENTS = 3_000;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    @Test
    void equalsTheTreeDocumentItWasSerializedFrom() {
        Random random = new Random(1);
        for (int i = 0; i < DOCUMENTS; i++) {
            Document tree = Document.parse(Document.wrap(randomObject(random, 4)).toBytes());
            Document packed = Document.packed(tree.toBytes());

            assertThat(packed.weight()).as("%s", tree).isEqualTo(tree.weight());
            assertThat(packed).isEqualTo(tree).hasSameHashCodeAs(tree).hasToString(tree.toString());
            assertThat(tree).isEqualTo(packed);
            assertThat(packed.toBytes()).isEqualTo(tree.toBytes());
            assertThat(packed.mutableCopy()).isEqualTo(tree.mutableCopy());
        }
    }

    @Test
    void comparesLikeATreeDocument() {
        Random random = new Random(2);
        int equalPairs = 0;
        for (int i = 0; i < DOCUMENTS; i++) {
            ObjectNode content = randomObject(random, 3);
            Document first = Document.parse(Document.copyOf(content).toBytes());
            Document second = Document.parse(shuffleAndMutate(content, random).toBytes());
            Document packed = Document.packed(second.toBytes());

            equalPairs += first.isSameJson(second) ? 1 : 0;
            assertThat(Document.packed(first.toBytes()).isSameJson(packed))
                    .as("%s and %s", first, second)
                    .isEqualTo(first.isSameJson(second));
            assertThat(Document.packed(first.toBytes()).equals(packed))
                    .isEqualTo(first.equals(second));
        }
        assertThat(equalPairs).isBetween(DOCUMENTS / 10, DOCUMENTS * 9 / 10);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            textBlock =
                    """
                    {"a":1,"b":{"c":2,"d":[]}} | {"b":{"d":[],"c":2},"a":1}
                    {"a":1}                    | {"a":1.0}
                    {"a":1000}                 | {"a":1e3}
                    {"a":0}                    | {"a":-0.0}
                    {"a":0.1}                  | {"a":1.0E-1}
                    {"a":100000000000000000000}| {"a":1e20}
                    {"a":"ä€"}                 | {"a":"\\u00e4\\u20AC"}
                    {"a":"😀 and more than eight"} | {"a":"\\uD83D\\uDE00 and more than eight"}
                    {"a/b":"x\\ty"}            | {"a\\/b":"x\\u0009y"}
                    """)
    void ignoresFieldOrderNumberNotationAndEscapes(String first, String second) {
        Document packed = Document.packed(first.strip().getBytes(StandardCharsets.UTF_8));
        Document secondPacked = Document.packed(second.strip().getBytes(StandardCharsets.UTF_8));

        assertThat(packed.isSameJson(secondPacked)).isTrue();
        assertThat(packed.weight()).isEqualTo(secondPacked.weight());
        assertThat(packed.isSameJson(Document.parse(second))).isTrue();
        assertThat(packed.equals(secondPacked))
                .isEqualTo(Document.parse(first).equals(secondPacked));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            textBlock =
                    """
                    {"a":1}                | {"a":"1"}
                    {"a":9007199254740993} | {"a":9007199254740992}
                    {"a":[1,2]}            | {"a":[2,1]}
                    {"a":null}             | {}
                    {"a":{"b":1},"c":{}}   | {"a":{},"c":{"b":1}}
                    {"a":"b","b":"a"}      | {"a":"a","b":"b"}
                    """)
    void distinguishesDifferentContent(String first, String second) {
        Document packed = Document.packed(first.strip().getBytes(StandardCharsets.UTF_8));
        Document secondPacked = Document.packed(second.strip().getBytes(StandardCharsets.UTF_8));

        assertThat(packed.isSameJson(secondPacked)).isFalse();
        assertThat(packed).isNotEqualTo(secondPacked);
    }

    @Test
    void theLastDuplicateFieldWins() {
        Document parsed = Document.parse("{\"a\": 1, \"b\": 2, \"a\": 3}");

        assertThat(Document.packed(parsed.toBytes()))
                .isEqualTo(parsed)
                .hasToString("{\"a\":3,\"b\":2}");
    }

    @Test
    void editingLeavesTheOriginalUnchanged() {
        Document packed = Document.packed("{\"a\":{\"b\":1}}".getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < 2; i++) {
            Document edited = packed.edit(root -> root.withObject("/a").put("b", 2));

            assertThat(edited.at("a", "b").intValue()).isEqualTo(2);
            // The second iteration copies the tree that this read caches.
            assertThat(packed.at("a", "b").intValue()).isEqualTo(1);
        }
        packed.toBytes()[0] = '!';
        assertThat(packed.toBytes()[0]).isEqualTo((byte) '{');
    }

    @Test
    void handlesLargeDocuments() {
        ObjectNode root = NODES.objectNode();
        for (int i = 0; i < 50_000; i++) {
            root.putObject("field-" + i).put("text", "line\n".repeat(i % 9)).put("number", i * 0.5);
        }
        Document tree = Document.wrap(root);
        Document packed = Document.packed(tree.toBytes());

        assertThat(packed.weight()).isEqualTo(tree.weight());
        assertThat(packed).isEqualTo(tree);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "7",
                "{",
                "{\"a",
                "{\"a\"}",
                "{\"a\":",
                "{\"a\":1",
                "{\"a\":1}}",
                "{\"a\":x}",
                "{\"a\":1-1}",
                "{\"a\":[1}}",
                "{\"a\":1 }",
                "{\"a\":\"\\"
            })
    void rejectsMalformedJson(String malformed) {
        assertThatThrownBy(() -> Document.packed(malformed.getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(DocumentException.class);
    }

    /** Returns a copy with shuffled fields and, half of the time, one changed value. */
    private static Document shuffleAndMutate(ObjectNode content, Random random) {
        List<String> names = new ArrayList<>();
        content.fieldNames().forEachRemaining(names::add);
        Collections.shuffle(names, random);
        ObjectNode changed = NODES.objectNode();
        names.forEach(name -> changed.set(name, content.get(name).deepCopy()));
        if (random.nextBoolean()) {
            changed.set(randomName(random), randomValue(random, 2));
        }
        return Document.wrap(changed);
    }

    private static ObjectNode randomObject(Random random, int depth) {
        ObjectNode object = NODES.objectNode();
        for (int i = random.nextInt(5); i > 0; i--) {
            object.set(randomName(random), randomValue(random, depth));
        }
        return object;
    }

    private static String randomName(Random random) {
        return "f" + random.nextInt(6);
    }

    private static JsonNode randomValue(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 7 : 9)) {
            case 0 -> NODES.nullNode();
            case 1 -> NODES.booleanNode(random.nextBoolean());
            case 2 -> NODES.numberNode(random.nextInt(3));
            case 3 -> NODES.numberNode((double) random.nextInt(3));
            case 4 -> NODES.numberNode(random.nextLong());
            case 5 -> NODES.numberNode(random.nextGaussian() * Math.pow(10, random.nextInt(30)));
            case 6 -> NODES.textNode(randomText(random));
            case 7 -> randomObject(random, depth - 1);
            default -> {
                ArrayNode array = NODES.arrayNode();
                for (int i = random.nextInt(4); i > 0; i--) {
                    array.add(randomValue(random, depth - 1));
                }
                yield array;
            }
        };
    }

    private static String randomText(Random random) {
        List<String> parts =
                List.of("a", "plain words", "\n", "\"", "\\", "ä", "€", "😀", "\0", "/");
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(6); i > 0; i--) {
            text.append(parts.get(random.nextInt(parts.size())));
        }
        return text.toString();
    }

    @Test
    void bothFormsCountTheMapOfEveryNestedObject() {
        Document nested = Document.parse("{\"\":".repeat(90) + "[]" + "}".repeat(90));

        assertThat(nested.pack().treeBytes()).isEqualTo(nested.treeBytes()).isGreaterThan(90 * 200);
    }

    @Test
    void onlyUtf8IsParsed() {
        byte[] wide = "{\"a\":1}".getBytes(StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> Json.readObject(wide)).isInstanceOf(DocumentException.class);
    }

    @Test
    void theParserForgetsFieldNames() {
        var first = new WeakReference<>(parseLongName(0));
        for (int i = 1; i < 1_000; i++) {
            parseLongName(i);
        }

        System.gc();

        assertThat(first.refersTo(null)).isTrue();
    }

    private static String parseLongName(int number) {
        byte[] json =
                ("{\"" + "x".repeat(40_000) + number + "\":0}").getBytes(StandardCharsets.UTF_8);
        return Json.readObject(json).fieldNames().next();
    }
}

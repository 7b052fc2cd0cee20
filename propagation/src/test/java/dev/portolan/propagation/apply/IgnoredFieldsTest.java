package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.portolan.model.policy.FieldPointer;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class IgnoredFieldsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    /spec/a           | {'a': 1, 'b': 1} | {'a': 2, 'b': 2}        | {'a': 2, 'b': 1}
                    /spec/a           | {'a': 1, 'b': 1} | {}                      | {'b': 1}
                    /spec/a/x~1y      | {}               | {'a': {'x/y': 2, 'z': 2}} | {'a': {'x/y': 2}}
                    /spec/a/x         | {}               | {'a': {'z': 2}}         | {}
                    /spec/a/x         | {'a': 1}         | {'a': [2]}              | {'a': 1}
                    /spec/l/1         | {'l': [1, 1]}    | {'l': [2, 2]}           | {'l': [1, 2]}
                    /spec/l/name=b/v  | {'l': [{'name': 'a', 'v': 1}, {'name': 'b', 'v': 1}]} | {'l': [{'name': 'b', 'v': 2}, {'name': 'a', 'v': 3}]} | {'l': [{'name': 'a', 'v': 1}, {'name': 'b', 'v': 2}]}
                    /spec/l/*/v       | {'l': [{'name': 'new', 'v': 1}, {'name': 'b', 'v': 1}]} | {'l': [{'name': 'b', 'v': 2}]} | {'l': [{'name': 'new', 'v': 1}, {'name': 'b', 'v': 2}]}
                    /spec/l/key=x     | {'l': [{'key': 'a'}]} | {'l': [{'key': 'x'}, {'key': 'b'}]} | {'l': [{'key': 'x'}, {'key': 'a'}]}
                    /spec/l/key=x     | {'l': [{'key': 'x'}, {'key': 'a'}]} | {'l': [{'key': 'a'}]} | {'l': [{'key': 'a'}]}
                    """)
    void takesIgnoredFieldsFromTheMember(
            String pointer, String wanted, String live, String expected) {
        Document retained =
                IgnoredFields.retain(
                        spec(wanted), spec(live), List.of(FieldPointer.parse(pointer)));

        assertThat(retained.at("spec")).isEqualTo(json(expected).node());
    }

    @Test
    void neverIgnoresPortolansOwnMetadata() {
        Document retained =
                IgnoredFields.retain(
                        json(
                                "{'metadata': {'annotations': {'portolan.dev/content': 'new', 'a':"
                                        + " '1'}}}"),
                        json(
                                "{'metadata': {'annotations': {'portolan.dev/content': 'old',"
                                        + " 'portolan.dev/adopt': 'true', 'a': '2'}}}"),
                        List.of(FieldPointer.parse("/metadata/annotations")));

        assertThat(retained.annotations())
                .isEqualTo(Map.of("portolan.dev/content", "new", "a", "2"));
    }

    @Test
    @Timeout(60)
    void pairsTheItemsOfHugeListsInLinearTime() {
        String items =
                IntStream.range(0, 100_000)
                        .mapToObj(i -> "{'name': 'n" + i + "', 'v': VALUE}")
                        .collect(Collectors.joining(",", "{'l': [", "]}"));
        Document live = spec(items.replace("VALUE", "2"));

        Document retained =
                IgnoredFields.retain(
                        spec(items.replace("VALUE", "1")),
                        live,
                        List.of(FieldPointer.parse("/spec/l/*/v")));

        assertThat(retained.at("spec").equals(live.at("spec"))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "spec",
                "/",
                "/spec//a",
                "/spec/~2",
                "/kind",
                "/metadata",
                "/metadata/name",
                "/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a/a"
            })
    void refusesAPointer(String pointer) {
        assertThatIllegalArgumentException().isThrownBy(() -> FieldPointer.parse(pointer));
    }

    private static Document spec(String spec) {
        return json("{'spec': " + spec + "}");
    }
}

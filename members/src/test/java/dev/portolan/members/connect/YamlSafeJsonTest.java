package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests JSON escaping for server-side apply. Kubernetes parses the body as YAML 1.1, which rejects
 * escaped surrogates and raw control characters, and folds Unicode line breaks.
 */
class YamlSafeJsonTest {
    @ParameterizedTest
    @CsvSource({
        "0x1F680, 🚀",
        "0x7F, \\u007f",
        "0x85, \\u0085",
        "0x2028, \\u2028",
        "0xFFFF, \\uffff",
        "0xD800, �"
    })
    void writesEachCharacterInAFormThatYamlKeeps(int codePoint, String expected) {
        Document tree = Document.empty().edit(root -> root.put("a", Character.toString(codePoint)));
        assertThat(YamlSafeJson.of(tree)).isEqualTo("{\"a\":\"" + expected + "\"}");
    }
}

package dev.portolan.model.policy;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Tests patches of the documents in strings. In the tables, {@code ;} ends a line. */
class EmbeddedOverrideTest {
    private static final String ADD = "{'op':'add','path':'/x','value':1}";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    YAML | a: on;b: 0755;c: 1.10;d: !env X;e:;f: '1'; | add | /x | 'value':1 | a: on;b: 0755;c: 1.10;d: !env 'X';e:;f: '1';"x": 1;
                    YAML | db:;  host: a;  port: 1; | replace | /db/host | 'valueExpression':'cluster.name' | db:;  host: fra;  port: 1;
                    YAML | a: 1; | replace | /a | 'value':['no','y','1','ab: c',true,1.5] | a:;- 'no';- "y";- "1";- 'ab: c';- true;- 1.5;
                    YAML | a: &s {k: 1};b: *s; | replace | /b/k | 'value':2 | a: &s {k: 1};b: {k: 2};
                    YAML | a: &s {k: 1};b: *s; | remove | /a | 'value':null | b: &s {k: 1};
                    YAML | - 1;- 2; | add | /- | 'value':{'key':3} | - 1;- 2;- key: 3;
                    YAML | - 1;- 2; | remove | /0 | 'value':null | - 2;
                    YAML | a: &id001 {k: 1, m: 5};b: *id001;c: *id001; | replace | /b/k | 'value':2 | a: &id001 {k: 1, m: &id1 5};b: {k: 2, m: *id1};c: *id001;
                    YAML | a: &id1 {k: 1, m: 5};b: *id1;c: *id1; | replace | /b/k | 'value':2 | a: &id1 {k: 1, m: &id1-1 5};b: {k: 2, m: *id1-1};c: *id1;
                    YAML | a: 1;b: !!str y;a: 2; | remove | /a | 'value':null | b: "y";
                    YAML | a: 1;b: {c: , d: 1}; | remove | /a | 'value':null | b: {c: !!null '', d: 1};
                    YAML | #cloud-config;a: 1; | replace | /a | 'value':2 | #cloud-config;a: 2;
                    YAML | %YAML 1.1;---;a: 1; | replace | /a | 'value':2 | %YAML 1.1;---;a: 2;
                    YAML | `` | add | /ab~1c | 'value':1 | ab/c: 1;
                    JSON | [{"a": 1.10, "b": 12345678901234567890}] | add | /0/c | 'value':'x' | [{"a":1.10,"b":12345678901234567890,"c":"x"}]
                    """)
    void changesOnlyTheAddressedValue(
            String format, String text, String op, String path, String value, String expected) {
        OverrideResult result =
                apply(
                        "ConfigMap",
                        text.replace(';', '\n'),
                        format,
                        "{'op':'%s','path':'%s',%s}".formatted(op, path, value));

        assertThat(textOf(result).replace('\n', ';')).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    YAML | a: hunter2;---;b: 1 | line 2
                    YAML | a: [hunter2 | line 1
                    YAML | hunter2 | does not exist
                    YAML | - hunter2 | does not exist
                    JSON | {"a": hunter2} | not one valid document
                    YAML | %TAG ! !hunter2;---;a: !b c | TAG directive
                    YAML | a: {{ hunter2 }} | quote placeholders
                    JSON | {};{"a": "hunter2"} | not one valid document
                    JSON | "hunter2" | neither an object nor a list
                    """)
    void failsWithoutQuotingTheText(String format, String text, String problem) {
        assertThat(apply("ConfigMap", text.replace(';', '\n'), format, ADD))
                .asString()
                .contains("/data/f", problem)
                .doesNotContain("hunter2");
    }

    @Test
    void decodesAndEncodesTheDataOfASecret() {
        assertThat(Base64.getDecoder().decode(textOf(apply("Secret", "e30=", "JSON", ADD))))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"x\":1}");
    }

    @Test
    void boundsSizeDepthAndAliases() {
        var bomb = new StringBuilder("a0: &a0 [x, *a0]\n");
        for (int i = 1; i < 24; i++) {
            bomb.append("a%1$d: &a%1$d [*a%2$d, *a%2$d]\n".formatted(i, i - 1));
        }

        assertThat(textOf(apply("ConfigMap", bomb.toString(), "YAML", ADD))).hasSizeLessThan(1000);
        assertThat(apply("ConfigMap", "[".repeat(9000), "YAML", ADD))
                .asString()
                .contains("too many levels");
        assertThat(apply("ConfigMap", "a: 1\n".repeat(50_000), "YAML", ADD))
                .asString()
                .contains("cost limit");
    }

    @Test
    void stopsWritingAResultThatIndentationInflates() {
        String text = "a: " + "[".repeat(45) + "'" + "x\n\n".repeat(30_000) + "x'" + "]".repeat(45);

        assertThat(apply("ConfigMap", text, "YAML", ADD)).asString().contains("too long");
    }

    @Test
    void membersShareNoCopyIfAValueReadsThem() {
        assertThat(
                        rules(
                                        "/data/f",
                                        "YAML",
                                        "{'op':'add','path':'/x','valueExpression':'cluster.name'}")
                                .maxVariants(5))
                .isEqualTo(5);
    }

    @Test
    void cannotReachPortolansAnnotations() {
        assertThatThrownBy(() -> rules("/metadata/annotations/portolan.dev~1x", "JSON", ADD))
                .hasMessageContaining("belongs to Portolan");
    }

    private static String textOf(OverrideResult result) {
        assertThat(result).isInstanceOf(OverrideResult.Applied.class);
        return ((OverrideResult.Applied) result).object().text("data", "f");
    }

    private static OverrideResult apply(String kind, String text, String format, String operation) {
        ObjectNode object = Json.object("v1", kind);
        object.putObject("data").put("f", text);
        return rules("/data/f", format, operation)
                .apply(Document.wrap(object), aCluster("fra").build());
    }

    private static Overrides rules(String path, String format, String operation) {
        return Document.parse(
                        "{'rules':[{'name':'r','embedded':[{'path':'%s','format':'%s','patch':[%s]}]}]}"
                                .formatted(path, format, operation)
                                .replace('\'', '"'))
                .read(Overrides.class);
    }
}

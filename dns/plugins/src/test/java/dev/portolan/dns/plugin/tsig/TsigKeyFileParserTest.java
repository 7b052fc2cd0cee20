package dev.portolan.dns.plugin.tsig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TsigKeyFileParserTest {
    @Test
    void parsesNamedConfSyntax() {
        assertThat(
                        TsigKeyFileParser.parse(
                                """
                                # the first
                                key "foo" {
                                    algorithm hmac-sha256;
                                    secret "c2VjcmV0"; // of all
                                };
                                /* and
                                   another */
                                key bar. { secret c2VjcmV1; };
                                """))
                .containsEntry("foo", "c2VjcmV0")
                .containsEntry("bar.", "c2VjcmV1")
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "key {                                        | unexpected end of file, expected"
                        + " \"{\"",
                "foo bar {                                    | expected \"key\", got \"foo\"",
                "key a { schmecret x; };                      | unexpected token \"schmecret\"",
                "key a { };                                   | expected secret for key \"a\"",
                "key a { secret x; }; key a { secret x; };    | key \"a\" redefined",
                "key a { secret                               | unexpected end of file, expected a"
                        + " secret"
            })
    void reportsSyntaxErrors(String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TsigKeyFileParser.parse(text))
                .withMessage(message);
    }
}

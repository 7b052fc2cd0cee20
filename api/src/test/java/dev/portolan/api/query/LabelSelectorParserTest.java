package dev.portolan.api.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.protocol.ApiException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

class LabelSelectorParserTest {
    private static final Map<String, String> LABELS =
            Map.of("app", "web", "tier", "edge", "example.com/x", "");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    app=web                      | true
                    app==web                     | true
                    app=db                       | false
                    app!=db                      | true
                    app!=web                     | false
                    missing!=anything            | true
                    app in (web, db)             | true
                    app in (db),tier=edge        | false
                    app notin (db, cache)        | true
                    missing notin (a)            | true
                    app                          | true
                    missing                      | false
                    !missing                     | true
                    !app                         | false
                    app=web,tier in (edge,data)  | true
                    example.com/x=               | true
                    ''                           | true
                    """)
    void parsesEqualitySetAndExistenceTerms(String text, boolean selected) {
        assertThat(LabelSelectorParser.parse(text).matches(LABELS)).isEqualTo(selected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"app in web", "=x", "a b", "app=we b", "in (a)"})
    void rejectsMalformedSelectors(String text) {
        assertThatThrownBy(() -> LabelSelectorParser.parse(text))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("label selector");
    }

    @Test
    void errorNamesTheMalformedTerm() {
        assertThatThrownBy(() -> LabelSelectorParser.parse("app=web,b ad"))
                .hasMessageContaining("\"b ad\"");
    }
}

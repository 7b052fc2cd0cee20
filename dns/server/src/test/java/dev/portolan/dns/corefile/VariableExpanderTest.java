package dev.portolan.dns.corefile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

class VariableExpanderTest {
    @ParameterizedTest
    @CsvSource({
        "{$ZONE}:{%PORT%}, org:53",
        "{$ZONE}/{$NESTED}, org/a.org",
        "a{$UNSET}b, ab",
        "{$LOOP}, x{$LOOP}"
    })
    void expandsNestedButNotCircularReferences(String text, String expanded) {
        var environment =
                Map.of("ZONE", "org", "PORT", "53", "NESTED", "a.{$ZONE}", "LOOP", "x{$LOOP}");

        assertThat(new VariableExpander(environment).expand(text)).isEqualTo(expanded);
    }
}

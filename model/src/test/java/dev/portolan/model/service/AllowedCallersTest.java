package dev.portolan.model.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.List;

class AllowedCallersTest {
    @Test
    void bothExportsMustAdmitACaller() {
        assertThat(callers("a, b").intersect(callers("b,c")).members()).containsExactly("b");
        assertThat(callers("a").intersect(AllowedCallers.ALL)).isEqualTo(callers("a"));
        assertThat(callers("a").intersect(callers("b")))
                .isEqualTo(callers(""))
                .isNotEqualTo(AllowedCallers.ALL);
    }

    @Test
    void anInvalidListAdmitsNobodyAndSaysSo() {
        for (String names : List.of("*", "a b", "Alpha", "a,".repeat(100_000))) {
            assertThat(callers(names)).isEqualTo(callers(""));
            assertThat(AllowedCallers.problemIn(export(names)).orElseThrow())
                    .contains("allowed-members admits nobody");
        }
    }

    private static AllowedCallers callers(String members) {
        return AllowedCallers.of(export(members));
    }

    private static Document export(String members) {
        return Document.empty()
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put("portolan.dev/allowed-members", members));
    }
}

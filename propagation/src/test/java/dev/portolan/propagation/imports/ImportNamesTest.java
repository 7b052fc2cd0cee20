package dev.portolan.propagation.imports;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ImportNamesTest {
    @Test
    void noExportCanBeNamedLikeTheShortenedNameOfAnother() {
        String victim = ImportNames.serviceName("x".repeat(60));
        String imitation = victim.replace("portolan-import-", "");

        assertThat(ImportNames.serviceName(imitation)).hasSize(63).isNotEqualTo(victim);
    }
}

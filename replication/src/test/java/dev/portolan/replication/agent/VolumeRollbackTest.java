package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Set;
import java.util.TreeMap;

class VolumeRollbackTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "data logs | logs state | {data=state, logs=logs}",
                "data-a-0 wal-a-0 | data-b-0 wal-b-0 | {data-a-0=data-b-0, wal-a-0=wal-b-0}",
                "data logs | first second | refused",
                "data logs | data | refused",
                "data | data logs | refused",
                "data logs | state | refused"
            })
    void theClaimsOfAnotherApplicationArePairedOnlyIfThereIsNoDoubt(
            String saved, String own, String pairs) {
        assertThat(
                        VolumeRollback.pairClaims(
                                        Set.of(saved.split(" ", -1)), Set.of(own.split(" ", -1)))
                                .map(found -> new TreeMap<>(found).toString())
                                .orElse("refused"))
                .isEqualTo(pairs);
    }
}

package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.chaos.disk.PreloadLibrary;
import dev.portolan.control.engines.LogEngine;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A short version of {@code portolan chaos control}: two power cuts, two deposed leaders and four
 * other faults on the embedded engine, and one round on etcd.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
class ControlChaosIT {
    private static Optional<PreloadLibrary> library = Optional.empty();

    @TempDir private Path scratch;

    @BeforeAll
    static void buildPreloadLibrary(@TempDir Path directory) throws Exception {
        library = PreloadLibrary.build(Path.of("src/main/c/powercut.c"), directory);
    }

    @ParameterizedTest
    @CsvSource({
        "POWER_CUT, 1",
        "POWER_CUT_LEADER_LAST, 2",
        "KILL, 3",
        "PAUSE, 4",
        "PARTITION, 5",
        "SYNC_ERROR, 6",
        "DEPOSED_BY_PARTITION, 7",
        "DEPOSED_BY_PAUSE, 8",
    })
    void losesNoAcknowledgedWriteAndStaysLinearizable(FaultKind kind, long seed) throws Exception {
        requirePrograms(kind);
        RoundResult result = new ChaosRound(kind, seed, scratch, library).run();

        writeSummary(result);
        assertThat(result.anomalies()).as("%s, seed %d: %s", kind, seed, result.events()).isEmpty();
        assertThat(result.acknowledgedWrites()).isGreaterThan(150);
    }

    @Test
    void staysLinearizableWhenEtcdLosesItsQuorum() throws Exception {
        assertPassesOnEtcd(FaultKind.ETCD_QUORUM_LOSS);
    }

    @ParameterizedTest
    @EnumSource(names = {"DEPOSED_BY_PAUSE", "PARTITION", "KILL_ALL", "ETCD_PAUSE"})
    void staysLinearizableOnEtcd(FaultKind kind) throws Exception {
        assertPassesOnEtcd(kind);
    }

    @Test
    void detectsDataLossAfterPowerCutWhenSyncsAreIgnored() throws Exception {
        requirePrograms(FaultKind.POWER_CUT);
        RoundResult result =
                new ChaosRound(FaultKind.POWER_CUT, 2, scratch, library).withIgnoredSyncs().run();

        assertThat(result.anomalies())
                .anySatisfy(anomaly -> assertThat(anomaly).contains("lost acknowledged writes"))
                .anySatisfy(
                        anomaly -> assertThat(anomaly).contains("not shown to be linearizable"));
    }

    private void assertPassesOnEtcd(FaultKind kind) throws Exception {
        requirePrograms(kind);
        ExternalPrograms.require("etcd");
        RoundResult result =
                new ChaosRound(kind, 1, scratch, library).withEngine(LogEngine.ETCD).run();

        assertThat(result.anomalies()).as("%s: %s", kind, result.events()).isEmpty();
        assertThat(result.acknowledgedWrites()).isGreaterThan(150);
    }

    private static void requirePrograms(FaultKind kind) {
        ExternalPrograms.require("kill");
        if (kind.needsPreloadLibrary()) {
            ExternalPrograms.require("gcc");
            assumeTrue(library.isPresent(), "simulated power cuts need Linux");
        }
    }

    private static void writeSummary(RoundResult result) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "summary"));
        Files.writeString(
                directory.resolve("control-" + result.kind() + ".txt"),
                "control %s seed %d: %d writes acknowledged, %d operations, %d anomalies, %d s%n"
                        .formatted(
                                result.kind(),
                                result.seed(),
                                result.acknowledgedWrites(),
                                result.operations(),
                                result.anomalies().size(),
                                result.duration().toSeconds()));
    }
}

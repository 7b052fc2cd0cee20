package dev.portolan.chaos.e2e;

import dev.portolan.model.simulation.GitCommit;
import dev.portolan.model.simulation.TsvFile;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Makes a random mistake on a protected PostgreSQL, and then takes its primary away in random ways,
 * at random moments of the snapshot cycle and of the previous member's return. Appends each round
 * to {@code results/recovery.tsv}.
 */
@EndToEnd
@Tag("long")
class VolumeRandomFaultsIT {
    private static final String HEADER =
            "seed\tmistake\tfault\tdelay_ms\tfrom\tto\tdowntime_ms\tlost_commits\tlost_ms"
                    + "\treported_loss_s\tcommit";
    private static final List<MemberFault> FAULTS = List.of(MemberFault.values());
    private static final List<OperatorMistake> MISTAKES = List.of(OperatorMistake.values());
    private static final String ROUNDS = "portolan.e2e.rounds";
    private static final int MAX_DELAY_MILLIS = 6_000;

    private final LabFederation federation;
    private final ProtectedPostgres postgres;
    private final String commit;

    VolumeRandomFaultsIT(LabFederation federation) throws IOException, InterruptedException {
        this.federation = federation;
        postgres = new ProtectedPostgres(federation);
        commit = GitCommit.describe();
    }

    @BeforeAll
    void start() {
        postgres.start();
    }

    @AfterAll
    void remove() {
        postgres.close();
    }

    static IntStream seeds() {
        return new Random().ints(Integer.getInteger(ROUNDS, 2), 0, 1_000_000);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void neverHasTwoWritersOrADamagedVolume(int seed) throws Exception {
        var random = new Random(seed);
        Duration delay = Duration.ofMillis(random.nextInt(MAX_DELAY_MILLIS));
        MemberFault fault = FAULTS.get(random.nextInt(FAULTS.size()));
        OperatorMistake mistake = MISTAKES.get(random.nextInt(MISTAKES.size()));
        System.out.printf("seed %d: %s, and %s after %s%n", seed, mistake, fault, delay);
        mistake.make(federation, postgres);
        Thread.sleep(delay);
        String lost = postgres.primary();
        Instant faultTime = Instant.now();
        fault.inject(federation, lost);
        ProtectedPostgres.Recovery recovery;
        try {
            recovery = postgres.awaitRecovery(faultTime);
        } finally {
            // A new leader knows no earlier outage. This one would wait up to 320 s for a member
            // that flaps.
            federation.lab("restart");
            fault.repair(federation, lost);
        }
        postgres.awaitReturnOf(lost);

        // The pages quote the recorded rounds, so only scripts/recovery-story adds to them.
        String folder = System.getProperty(ROUNDS) == null ? "target" : "results";
        new TsvFile(Path.of(folder, "recovery.tsv"), HEADER)
                .append(
                        List.of(
                                seed,
                                mistake,
                                fault,
                                delay.toMillis(),
                                lost,
                                recovery.to(),
                                recovery.downtime().toMillis(),
                                recovery.lostCommits(),
                                recovery.lost().toMillis(),
                                recovery.reportedLossSeconds(),
                                commit));
    }
}

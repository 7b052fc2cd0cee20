package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The disaster recovery story: an unmodified PostgreSQL survives the loss of its cluster. */
@EndToEnd
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VolumeFailoverIT {
    /** Two leases of the example's policy. */
    private static final Duration TWO_LEASES = Duration.ofSeconds(16);

    private final LabFederation federation;
    private final ProtectedPostgres postgres;

    VolumeFailoverIT(LabFederation federation) {
        this.federation = federation;
        postgres = new ProtectedPostgres(federation);
    }

    @BeforeAll
    void start() {
        postgres.start();
    }

    @AfterAll
    void remove() {
        postgres.close();
        federation.awaitHealthy();
    }

    @BeforeEach
    void awaitProtection() {
        postgres.awaitProtected();
    }

    @Order(0)
    @Test
    void nodeAutoscalersMustKeepTheNodeWithTheSnapshots() {
        LabKubectl primary = federation.member(postgres.primary());

        eventually(() ->
                assertThat(primary.run("get", "nodes", "-o=jsonpath={..annotations}"))
                        .contains("\"karpenter.sh/do-not-disrupt\":\"true\""));
    }

    @Order(0)
    @Test
    @Tag("long")
    void aDatabaseWithoutAPodIsUnavailable() {
        LabKubectl primary = postgres.onPrimary();
        primary.run("cordon", "--selector=kubernetes.io/os");
        try {
            primary.run("delete", "pod/postgres-0");

            eventually(() ->
                    assertThat(postgres.dr("status").success())
                            .contains(
                                    "Unavailable",
                                    "no pod is ready in " + postgres.primary(),
                                    "1 pod is pending"));
        } finally {
            primary.run("uncordon", "--selector=kubernetes.io/os");
        }
        eventually(() -> assertThat(postgres.status("phase")).isEqualTo("Protected"));
    }

    @Order(0)
    @Test
    @Tag("long")
    void aDrillStartsAnIsolatedCopyWhileThePrimaryKeepsCommitting() {
        String epoch = postgres.status("epoch");
        String started = postgres.sql("select pg_postmaster_start_time()");
        String token = postgres.sql("select token from commits order by n limit 1");

        System.out.println(
                postgres.dr("drill", "--keep", "600", "--ready-timeout", "90", "--yes").success());

        LabKubectl replica = postgres.on(postgres.status("lastDrill.member"));
        String copy = replica.run("get", "pods", "-l", "portolan.dev/drill", "-o", "name");
        assertThat(replica.exec(copy, "psql -Atc 'select token from commits order by n limit 1'"))
                .isEqualTo(token);
        assertThat(replica.run("get", "endpointslices", "-o", "yaml"))
                .doesNotContain(replica.field(copy, "{.status.podIP}") + "\n");
        assertThat(postgres.dr("status").success()).contains("Last drill", "was ready after");
        assertThat(postgres.status("lastDrill.isolated"))
                .as("the lab enforces no NetworkPolicy")
                .isEqualTo("false");
        postgres.awaitProtected();
        assertThat(postgres.status("epoch")).isEqualTo(epoch);
        assertThat(postgres.sql("select pg_postmaster_start_time()")).isEqualTo(started);

        postgres.control().run("delete", "recoveryoperations", "--all");
        eventually(() ->
                assertThat(
                                replica.run(
                                        "get",
                                        "volumedrills,networkpolicies,pods,pvc",
                                        "-l",
                                        "portolan.dev/drill",
                                        "-o",
                                        "name"))
                        .isEmpty());
        assertThat(postgres.newlyLost()).isEmpty();
        postgres.assertOneWriterAtATime();
    }

    @Order(1)
    @ParameterizedTest
    @EnumSource(names = {"POWER_CUT", "PARTITION"})
    void failsOverWithoutAPersonAndWithoutASecondWriter(MemberFault fault) {
        verifyFailover(fault);
    }

    @Order(1)
    @Tag("long")
    @ParameterizedTest
    @EnumSource(
            names = {"POWER_CUT", "PARTITION"},
            mode = EnumSource.Mode.EXCLUDE)
    void failsOverWhenThePartitionedMemberIsAlsoDamaged(MemberFault fault) {
        verifyFailover(fault);
    }

    private ProtectedPostgres.Recovery verifyFailover(MemberFault fault) {
        String lost = postgres.primary();
        Instant faultTime = Instant.now();
        ProtectedPostgres.Recovery recovery;
        fault.inject(federation, lost);
        try {
            recovery = postgres.awaitRecovery(faultTime);
            postgres.assertReportsOutage(lost);
            Duration detection = Duration.between(faultTime, lostSince(lost));
            System.out.println(fault + ": detected after " + detection + ", " + recovery);
        } finally {
            fault.repair(federation, lost);
        }
        postgres.awaitReturnOf(lost);
        return recovery;
    }

    /** Returns the time at which a lost member stopped serving, rounded down to a second. */
    private Instant lostSince(String member) {
        return Instant.parse(
                federation
                        .control()
                        .field(
                                "membercluster/" + member,
                                "{.status.conditions[?(@.type=='Serving')].lastTransitionTime}"));
    }

    @Order(2)
    @Test
    @Tag("long")
    void keepsRunningWhileTheControlClusterHasNoMajority() {
        assumeTrue(federation.controlNodes() == 3, "needs three control nodes");
        String started = postgres.sql("select pg_postmaster_start_time()");
        federation.lab("stop", "control-2");
        federation.lab("stop", "control-3");
        try {
            postgres.awaitCommitAfter(Instant.now().plus(TWO_LEASES));
        } finally {
            federation.lab("start", "control-2");
            federation.lab("start", "control-3");
        }
        postgres.awaitProtected();
        assertThat(postgres.sql("select pg_postmaster_start_time()")).isEqualTo(started);
    }

    @Order(3)
    @Test
    @Tag("long")
    void aPlannedMoveAndAFailbackLoseNothing() {
        String home = postgres.primary();
        String away = home.equals("gamma") ? "alpha" : "gamma";
        Instant moveTime = Instant.now();
        postgres.dr("relocate", "--to", away, "--yes").success();
        ProtectedPostgres.Recovery move = postgres.awaitRecovery(moveTime);
        postgres.awaitProtected();
        Instant failbackTime = Instant.now();
        postgres.dr("failback", "--to", home, "--yes").success();
        ProtectedPostgres.Recovery failback = postgres.awaitRecovery(failbackTime);

        System.out.println("planned: " + move + "\nfailback: " + failback);
        assertThat(move.to()).isEqualTo(away);
        assertThat(failback.to()).isEqualTo(home);
        assertThat(move.lostCommits()).isZero();
        assertThat(failback.lostCommits()).isZero();
    }

    @Order(3)
    @Test
    void aDeletedClaimIsFilledAgainFromTheNewestSnapshot() {
        OperatorMistake.DELETE_CLAIM_AND_POD.make(federation, postgres);
    }

    @Order(3)
    @Test
    @Tag("long")
    void anUpgradeOfAllAgentsStopsNoPod() {
        String started = postgres.sql("select pg_postmaster_start_time()");

        LabFederation.inEachMember(member -> {
            LabKubectl system = federation.member(member).in("portolan-system");
            system.run("rollout", "restart", "daemonset/portolan-volumes");
            system.run("rollout", "status", "daemonset/portolan-volumes", "--timeout=5m");
        });

        postgres.awaitCommitAfter(Instant.now().plus(TWO_LEASES));
        postgres.awaitProtected();
        assertThat(postgres.sql("select pg_postmaster_start_time()")).isEqualTo(started);
    }

    @Order(3)
    @Test
    @Tag("long")
    void anEnforcedRpoPausesTheDatabaseAndBoundsTheLossOfAPartition() {
        postgres.patchPolicy(
                "{\"enforceRpo\": true, \"rpo\": \"5s\", \"fencing\": {\"leaseTtl\": \"30s\"}}");
        try {
            awaitWritesPaused("False");
            postgres.awaitCommitAfter(Instant.now().plus(TWO_LEASES));
            String started = postgres.sql("select pg_postmaster_start_time()");
            String replica = postgres.status("replicas[0].member");
            MemberFault.PARTITION.inject(federation, replica);
            try {
                awaitWritesPaused("True");
            } finally {
                MemberFault.PARTITION.repair(federation, replica);
            }
            postgres.awaitProtected();
            assertThat(postgres.sql("select pg_postmaster_start_time()")).isEqualTo(started);

            postgres.awaitCommitAfter(Instant.now().plus(TWO_LEASES));
            assertThat(verifyFailover(MemberFault.PARTITION_WITHOUT_AGENTS).reportedLossSeconds())
                    .isEqualTo(5);
        } finally {
            postgres.patchPolicy(
                    "{\"enforceRpo\": false, \"rpo\": \"10s\", \"fencing\": {\"leaseTtl\":"
                            + " \"8s\"}}");
        }
    }

    private void awaitWritesPaused(String status) {
        eventually(() ->
                assertThat(postgres.status("conditions[?(@.type=='WritesPaused')].status"))
                        .isEqualTo(status));
    }

    @Order(4)
    @Tag("long")
    @Test
    void stopsAsFencingUnverifiedUntilAPersonAttests() {
        String lost = postgres.primary();
        postgres.onPrimary()
                .apply(
                        """
                        apiVersion: v1
                        kind: Pod
                        metadata: {name: unfenced}
                        spec:
                          terminationGracePeriodSeconds: 0
                          containers: [{name: main, image: "busybox:1", command: [sleep, "9999"], volumeMounts: [{name: data, mountPath: /data}]}]
                          volumes: [{name: data, persistentVolumeClaim: {claimName: data-postgres-0}}]
                        """);
        LabKubectl former = postgres.onPrimary();
        eventually(() ->
                assertThat(postgres.status("conditions[?(@.type=='Fenced')].status"))
                        .isEqualTo("False"));

        Instant faultTime = Instant.now();
        MemberFault.POWER_CUT.inject(federation, lost);
        try {
            eventually(() -> assertThat(postgres.status("phase")).isEqualTo("FencingUnverified"));
            assertThat(postgres.status("reason")).contains("--attest-stopped " + lost);
            postgres.dr("failover", "--attest-stopped", lost, "--yes").success();
            postgres.awaitRecovery(faultTime);
        } finally {
            MemberFault.POWER_CUT.repair(federation, lost);
            former.run("delete", "pod/unfenced");
        }
        postgres.awaitReturnOf(lost);
    }

    @Order(5)
    @Test
    @Tag("long")
    void restoresADroppedTableAndFetchesWhatTheRestoreReplaced(@TempDir Path directory) {
        String epoch = postgres.status("epoch");
        postgres.dropAndRestoreATable();

        System.out.println(
                postgres.dr(
                                "fetch",
                                "--epoch",
                                epoch,
                                "--output-dir",
                                directory.toString(),
                                "--member-kubeconfig",
                                federation.memberKubeconfig(postgres.primary()).toString())
                        .success());
        Path archive =
                directory.resolve(
                        postgres.control()
                                        .field(
                                                "protectedapplication/postgres",
                                                "{.metadata.namespace}")
                                + "_postgres_default-e"
                                + epoch
                                + ".tar");
        assertThat(CommandResult.run(List.of("tar", "-tf", archive.toString()), "").success())
                .containsPattern("data-postgres-0/.*global/pg_control");
        postgres.dr("discard", "--yes").success();
        eventually(() -> assertThat(postgres.status("divergences[*].epoch")).isEmpty());
    }

    @Order(6)
    @Test
    @Tag("long")
    void keepsItsDataAndRunsWithoutTheGateWhenProtectionEnds() {
        postgres.unprotect();
        eventually(() ->
                assertThat(
                                postgres.onPrimary()
                                        .field(
                                                "pod/postgres-0",
                                                "{.status.phase}{.spec.initContainers}"))
                        .isEqualTo("Running"));
        postgres.awaitCommitAfter(Instant.now());
        assertThat(postgres.newlyLost()).isEmpty();
        postgres.assertOneWriterAtATime();
    }
}

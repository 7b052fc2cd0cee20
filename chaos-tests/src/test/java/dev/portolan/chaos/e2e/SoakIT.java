package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.chaos.control.ResourceHistory;
import dev.portolan.chaos.control.SoakOutcome;
import dev.portolan.model.fixture.LabLayout;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The soak test of the whole product. Applications come and go beside a protected PostgreSQL, with
 * a fault every few minutes. {@code scripts/soak-story} runs it on four empty clusters, one of
 * which gets the control nodes, and removes them.
 */
@EndToEnd
@Tag("long")
@Tag("soak")
@Timeout(value = 7, unit = TimeUnit.DAYS) // Every step has its own timeout.
class SoakIT {
    private static final int MINUTES = Integer.getInteger("portolan.e2e.minutes", 120);
    private static final Duration HEALTHY_PHASE = Duration.ofMinutes(2);
    private static final Duration OUTAGE = Duration.ofSeconds(45);

    /** The time after a repair in which requests from the outage may still fail. */
    private static final Duration AFTERMATH = Duration.ofSeconds(20);

    private static final Duration RPO = Duration.ofSeconds(30);
    private static final String BUCKET_SERVER = "http://172.31.240.1:8333";
    private static final String APPLICATION_PREFIX = "passing-";

    private final LabFederation lab;
    private final ProtectedPostgres postgres;
    private final LabProcesses processes;
    private final ResourceHistory history = new ResourceHistory();
    private final Set<String> killed = new HashSet<>();
    private final List<String> violations = new ArrayList<>();

    /** The start of the healthy phase. There is none during a fault, or while agents start. */
    private Instant healthySince = Instant.MAX;

    private int applications;
    private int lostCommits;

    private interface Fault {
        void injectAndRepair() throws InterruptedException;
    }

    SoakIT(LabFederation lab) throws IOException {
        this.lab = lab;
        installControlCluster();
        processes = new LabProcesses(lab);
        // Hourly and daily snapshots would accumulate for three days, and look like a leak.
        String policy =
                """
                rpo: %ds
                  retention: {hourly: 0, daily: 0}
                  backup: {location: offsite, interval: 30s}
                """
                        .formatted(RPO.toSeconds())
                        .strip();
        postgres =
                new ProtectedPostgres(
                        lab,
                        Map.ofEntries(
                                ProtectedPostgres.ON_ALPHA_OR_BETA,
                                Map.entry("rpo: 10s", policy),
                                Map.entry("leaseTtl: 8s", "leaseTtl: 20s")));
    }

    @Test
    void staysFlatAndQuiet(@TempDir Path directory) throws Exception {
        try (var programs = new LabPrograms(lab, directory)) {
            fillLogCaches(directory.resolve("ballast"));
            installAgents(programs);
            LabFederation.inEachMember(member -> lab.join(member).success());
            startBucket(programs);
            lab.awaitHealthy();
            // The control cluster must also be quiet about members that have no volume agent.
            healthySince = Instant.now();
            deployAndCall().close();
            endHealthyPhase();
            installAgents(programs, "--volumes");
            postgres.start();
            fillWriteAheadLog();
            soak();
            assertThat(postgres.newlyLost()).as("commits lost without a failover").isEmpty();
            postgres.assertOneWriterAtATime();
            postgres.dr("verify").success();
        } finally {
            endHealthyPhase();
            violations.addAll(history.violations(killed));
            violations.forEach(System.out::println);
        }
        for (String node : LabProcesses.CONTROL_NODES) {
            processes.series(node).stream()
                    .filter(series -> series.contains(APPLICATION_PREFIX))
                    .forEach(series -> violations.add("outlived its application: " + series));
        }
        new SoakOutcome(
                        MINUTES,
                        postgres.acknowledged(),
                        lostCommits,
                        history.toString(),
                        violations)
                .appendTo(Path.of("target", "soak.tsv"));
        assertThat(violations).isEmpty();
    }

    /**
     * With this {@code electionTimeout}, the pause in which the test measures a heap starts no
     * election. This {@code history} is full after the warm-up. The JVM has the chart's options.
     */
    private void installControlCluster() throws IOException {
        var release =
                new HelmRelease(
                        lab,
                        LabProcesses.HOST,
                        LabLayout.HOME,
                        "statefulset/portolan",
                        """
                        engine: embedded
                        embedded: {storageClass: helm}
                        resources: {requests: {cpu: 100m}}
                        settings: {control: {electionTimeout: 10s, history: 1000}}
                        """);
        release.createVolumes(LabProcesses.CONTROL_NODES.size());
        release.install();
        release.awaitPods(LabProcesses.CONTROL_NODES.size());
    }

    /**
     * Each control node keeps the last 16 MiB of the Raft log in memory. The soak's own writes
     * would fill that only after the warm-up, and look like a leak.
     */
    private void fillLogCaches(Path file) throws IOException {
        byte[] ballast = new byte[700_000];
        new Random(1).nextBytes(ballast);
        Files.write(file, ballast);
        for (int i = 0; i < 25; i++) {
            lab.control().run("delete", "configmap/ballast", "--ignore-not-found");
            lab.control().run("create", "configmap", "ballast", "--from-file=" + file);
        }
    }

    /**
     * PostgreSQL reuses up to 80 MiB of log files. The soak's own commits would fill them only
     * after the warm-up, and the growing volume would look like a leak of its agents.
     */
    private void fillWriteAheadLog() {
        postgres.sql(
                "select count(pg_logical_emit_message(false, 'ballast', md5(random()::text)))"
                        + " from generate_series(1, 780000)");
        postgres.sql("checkpoint");
    }

    private void installAgents(LabPrograms programs, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--dry-run", "--only=values"));
        arguments.addAll(List.of(options));
        for (String member : LabFederation.MEMBERS) {
            String values = lab.join(member, arguments.toArray(String[]::new)).success();
            lab.helm(
                            member,
                            "upgrade",
                            "--install",
                            "portolan-agent",
                            HelmRelease.chart("portolan-agent"),
                            "--namespace=portolan-system",
                            "--create-namespace",
                            "--values=" + programs.write("values.yaml", values))
                    .success();
        }
    }

    private void startBucket(LabPrograms programs) throws IOException {
        programs.write(
                "users.json",
                """
                {"identities": [{"name": "soak", "actions": ["Admin"],
                  "credentials": [{"accessKey": "soak", "secretKey": "not-a-secret"}]}]}
                """);
        programs.start(
                "weed server -dir=. -ip=127.0.0.1 -master.telemetry=false -volume.max=100"
                        + " -master.volumeSizeLimitMB=256 -volume.port=8090 -volume.minFreeSpace=0"
                        + " -s3 -s3.ip.bind=172.31.240.1 -s3.port.iceberg=0 -s3.config=users.json");
        eventually(() ->
                programs.run(
                        "curl -fsS -X PUT --aws-sigv4 aws:amz:us-east-1:s3 --user soak:not-a-secret"
                                + " -H x-amz-content-sha256:UNSIGNED-PAYLOAD "
                                + BUCKET_SERVER
                                + "/backups"));
        lab.control()
                .apply(
                        """
                        apiVersion: v1
                        kind: Secret
                        metadata: {name: offsite, namespace: portolan-system}
                        stringData: {key: %s, accessKeyId: soak, secretAccessKey: not-a-secret}
                        ---
                        apiVersion: portolan.dev/v1alpha1
                        kind: BackupLocation
                        metadata: {name: offsite}
                        spec:
                          s3: {endpoint: "%s", bucket: backups, prefix: soak}
                          credentialsRef: {namespace: portolan-system, name: offsite}
                          controlCluster: {interval: 1m}
                        """
                                .formatted("k".repeat(32), BUCKET_SERVER));
    }

    /**
     * Kills only the first leader and gamma, so that the other processes live for the whole run.
     */
    private void soak() throws IOException, InterruptedException {
        String firstLeader = lab.leaderName();
        List<Fault> faults =
                List.of(
                        () -> kill(firstLeader),
                        this::isolatePrimary,
                        () -> cutPower("gamma"),
                        () -> outage("kill beta apiserver", "revive beta"),
                        () -> outage("delay alpha 200", "delay alpha 0"));
        int injected = 0;
        healthySince = Instant.now();
        Instant end = Instant.now().plus(Duration.ofMinutes(MINUTES));
        while (Instant.now().isBefore(end)) {
            try (var _ = deployAndCall()) {
                if (Instant.now().isAfter(healthySince.plus(HEALTHY_PHASE))) {
                    survive(faults.get(injected++ % faults.size()));
                }
            }
            eventually(() ->
                    assertThat(LabFederation.MEMBERS)
                            .map(member -> lab.member(member).run("get", "namespaces"))
                            .noneMatch(namespaces -> namespaces.contains(APPLICATION_PREFIX)));
            processes.sampleInto(history);
            System.out.printf(
                    "%s, %d applications, %d faults: %s%n",
                    Instant.now(), applications, injected, history);
        }
    }

    private WebExample deployAndCall() throws IOException {
        var web = WebExample.deploy(lab, APPLICATION_PREFIX + ++applications);
        String[] members = LabFederation.MEMBERS.toArray(String[]::new);
        web.awaitReplicasOn(members);
        LabFederation.inEachMember(member -> web.awaitResponsesFrom(member, members));
        return web;
    }

    private void survive(Fault fault) throws InterruptedException {
        endHealthyPhase();
        fault.injectAndRepair();
        lab.awaitHealthy();
        postgres.awaitProtected();
        Instant repaired = Instant.now();
        Thread.sleep(AFTERMATH);
        eventually(
                () -> assertThat(Instant.parse(postgres.status("lastBackup"))).isAfter(repaired));
        healthySince = Instant.now();
    }

    private void endHealthyPhase() {
        violations.addAll(processes.failuresSince(healthySince));
        healthySince = Instant.MAX;
    }

    /** The kubelet restarts the control node. */
    private void kill(String node) throws InterruptedException {
        System.out.println(Instant.now() + " kill " + node);
        killed.add(node);
        processes.kill(node);
        Thread.sleep(OUTAGE);
    }

    private void cutPower(String name) throws InterruptedException {
        processes.names().stream().filter(process -> process.startsWith(name)).forEach(killed::add);
        outage("stop " + name, "start " + name);
    }

    private void outage(String fault, String repair) throws InterruptedException {
        System.out.println(Instant.now() + " " + fault);
        lab.lab(fault.split(" ", -1));
        Thread.sleep(OUTAGE);
        lab.lab(repair.split(" ", -1));
    }

    /** The failover itself checks that no commit from before {@code lostAfter} is missing. */
    private void isolatePrimary() {
        Instant cut = Instant.now();
        System.out.println(cut + " cut " + postgres.primary());
        lostCommits += postgres.failOver(MemberFault.PARTITION).lostCommits();
        assertThat(Instant.parse(postgres.status("lastRecovery.lostAfter")))
                .isAfter(cut.minus(RPO));
        // The former primary keeps its unreplicated writes on disk until a person discards them.
        eventually(() -> assertThat(postgres.status("divergences[*].epoch")).isNotEmpty());
        postgres.dr("discard", "--yes").success();
    }
}

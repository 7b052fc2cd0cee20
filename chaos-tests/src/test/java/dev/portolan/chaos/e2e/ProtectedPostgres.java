package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;

/**
 * The PostgreSQL of {@code deploy/examples}, protected, with a client in every member that commits
 * to whichever server runs there. Each change of primary is checked against the clients' records.
 */
final class ProtectedPostgres implements AutoCloseable {
    private static final Path EXAMPLES = LabFederation.ROOT.resolve("deploy/examples");
    private static final String APPLICATION = "protectedapplication/postgres";
    private static final String POD = "pod/postgres-0";

    /** An edit that starts the database on alpha, and leaves out gamma. */
    static final Map.Entry<String, String> ON_ALPHA_OR_BETA =
            Map.entry(
                    "replicas: {mode: Divide, division: Pack}",
                    """
                    replicas: {mode: Divide, division: Pack}
                      clusterGroups:
                        - {name: first, clusterAffinity: {clusterNames: [alpha]}}
                        - {name: second, clusterAffinity: {clusterNames: [beta]}}
                    """);

    private final LabFederation federation;
    private final Map<String, String> edits;
    private final TestNamespace namespace;
    private final CommitLog commits;
    private final List<String> primaries = new ArrayList<>();
    private final Set<String> lostEarlier = new HashSet<>();

    /**
     * The outcome of a change of primary.
     *
     * @param downtime the time from the fault to the first commit on the new primary
     * @param lost the time from the first to the last commit that was lost
     */
    record Recovery(
            String from,
            String to,
            Duration downtime,
            int lostCommits,
            Duration lost,
            long reportedLossSeconds) {}

    ProtectedPostgres(LabFederation federation) {
        this(federation, Map.of());
    }

    /**
     * @param edits replacements for text in the examples' manifests
     */
    ProtectedPostgres(LabFederation federation, Map<String, String> edits) {
        this.federation = federation;
        this.edits = edits;
        namespace = TestNamespace.create(federation, "postgres");
        commits = new CommitLog(namespace.name());
    }

    /** Starts the database and its clients, and then adds the protection. */
    void start() {
        start(() -> {});
    }

    /**
     * Like {@link #start()}, with a step that follows the installation of the volume agents and the
     * clients.
     */
    void start(Runnable prepareMembers) {
        String image =
                CommandResult.run(List.of(LabFederation.ROOT + "/scripts/postgres-image"), "")
                        .success();
        federation.installVolumeAgents();
        LabFederation.inEachMember(member -> {
            federation.lab("load", member, image);

            federation.member(member).run("create", "namespace", namespace.name());
            eventually(() ->
                    namespace
                            .member(member)
                            .run(
                                    "apply",
                                    "-f",
                                    "src/test/resources/dev/portolan/chaos/e2e/commit-client.yaml"));
        });
        prepareMembers.run();
        applyExample("postgres.yaml", edits);
        eventually(() ->
                assertThat(control().field("statefulset/postgres", "{.status.readyReplicas}"))
                        .isEqualTo("1"));
        primaries.add(
                control().field("placement/postgres-statefulset", "{.spec.clusters[0].cluster}"));
        sql(
                "create table commits (n bigint primary key, token uuid not null unique default"
                        + " gen_random_uuid())");
        awaitCommitAfter(Instant.now());

        protect();
    }

    void protect() {
        protect(edits);
    }

    /** Adds the protection with other replacements in its manifest. */
    void protect(Map<String, String> replacements) {
        applyExample("postgres-protection.yaml", replacements);
        awaitProtected();
    }

    private void applyExample(String file, Map<String, String> replacements) {
        String manifests = LabFederation.read(EXAMPLES.resolve(file));
        for (var replacement : replacements.entrySet()) {
            manifests = manifests.replace(replacement.getKey(), replacement.getValue());
        }
        control().apply(manifests);
    }

    /**
     * Waits until a replica has a snapshot that was taken after this call, and the application is
     * protected.
     */
    void awaitCopyOfNow() {
        Instant now = Instant.now();
        eventually(() ->
                assertThat(status("replicas[0].cutTime"))
                        .as(status("reason"))
                        .isNotEmpty()
                        .satisfies(time -> assertThat(Instant.parse(time)).isAfter(now)));
        awaitProtected();
    }

    LabKubectl control() {
        return namespace.control();
    }

    String primary() {
        return primaries.getLast();
    }

    LabKubectl on(String member) {
        return namespace.member(member);
    }

    LabKubectl onPrimary() {
        return namespace.member(primary());
    }

    String status(String field) {
        return control().field(APPLICATION, "{.status." + field + "}");
    }

    /** Runs {@code portolan dr VERB} for the application. */
    CommandResult dr(String verb, String... options) {
        List<String> arguments =
                new ArrayList<>(List.of("dr", verb, "postgres", "-n", namespace.name()));
        arguments.addAll(List.of(options));
        return federation.portolan(arguments.toArray(String[]::new));
    }

    /** Waits until the primary is fenced and takes commits, and a replica has a recent snapshot. */
    void awaitProtected() {
        eventually(() -> {
            Document application = control().get(APPLICATION);
            assertThat(application.items("status", "conditions"))
                    .as(application.at("status").toString())
                    .filteredOn(condition ->
                            Set.of("Protected", "RpoMet", "Fenced", "Available")
                                    .contains(condition.path("type").asText()))
                    .hasSize(4)
                    .allMatch(condition -> condition.path("status").asText().equals("True"));
            assertThat(application.text("status", "primary")).isEqualTo(primary());
        });
        awaitCommitAfter(Instant.now());
    }

    /**
     * Waits until a repaired member has removed its pod, which shows that its controllers work
     * again, and checks that the pod stayed silent.
     */
    void awaitReturnOf(String member) {
        eventually(() ->
                assertThat(namespace.member(member).run("get", POD, "--ignore-not-found"))
                        .isEmpty());
        awaitProtected();
        assertOneWriterAtATime();
    }

    Instant awaitCommitAfter(Instant time) {
        eventually(() ->
                assertThat(commits.firstAfter(primary(), time))
                        .as("a commit on %s after %s", primary(), time)
                        .isPresent());
        return commits.firstAfter(primary(), time).orElseThrow();
    }

    /** Takes the primary away until another has taken over, and waits for its return. */
    Recovery failOver(MemberFault fault) {
        return failOver(fault, () -> {});
    }

    /** Like {@link #failOver(MemberFault)}, with a step that follows the fault. */
    Recovery failOver(MemberFault fault, Runnable next) {
        Recovery recovery = failOverAndRepair(fault, next);
        awaitReturnOf(recovery.from());
        return recovery;
    }

    /**
     * Like {@link #failOver(MemberFault, Runnable)}, but does not wait for the former primary's
     * return.
     */
    Recovery failOverAndRepair(MemberFault fault, Runnable next) {
        String lost = primary();
        Instant faultTime = Instant.now();
        fault.inject(federation, lost);
        try {
            next.run();
            return awaitRecovery(faultTime);
        } finally {
            fault.repair(federation, lost);
        }
    }

    /** Waits for another primary, and checks its data, its DNS name and the reported loss. */
    Recovery awaitRecovery(Instant faultTime) {
        String from = primary();
        eventually(() -> assertThat(status("primary")).as(status("reason")).isNotEqualTo(from));
        primaries.add(status("primary"));
        Instant resumed = awaitCommitAfter(faultTime);
        eventually(() -> assertThat(status("lastRecovery.to")).isEqualTo(primary()));

        onPrimary()
                .exec(POD, "pg_amcheck --install-missing --heapallindexed --parent-check postgres");
        awaitDnsName();
        assertOneWriterAtATime();

        List<CommitLog.Commit> lost = newlyLost();
        if (lost.isEmpty()) {
            String reported = status("lastRecovery.maxLossSeconds");
            return new Recovery(
                    from,
                    primary(),
                    Duration.between(faultTime, resumed),
                    0,
                    Duration.ZERO,
                    reported.isEmpty() ? 0 : Long.parseLong(reported));
        }
        Instant first = lost.getFirst().time();
        Instant last = lost.getLast().time();
        long reported = Long.parseLong(status("lastRecovery.maxLossSeconds"));
        assertThat(first)
                .as("the first lost commit")
                .isAfter(Instant.parse(status("lastRecovery.lostAfter")));
        assertThat(last)
                .as("the last lost commit")
                .isBefore(Instant.parse(status("lastRecovery.lostUntil")));
        assertThat(Duration.between(first, last)).isLessThanOrEqualTo(Duration.ofSeconds(reported));
        return new Recovery(
                from,
                primary(),
                Duration.between(faultTime, resumed),
                lost.size(),
                Duration.between(first, last),
                reported);
    }

    int acknowledged() {
        return commits.all().size();
    }

    /**
     * Returns the acknowledged commits that the database lacks, and that no earlier call returned.
     */
    List<CommitLog.Commit> newlyLost() {
        List<CommitLog.Commit> acknowledged = commits.all();
        Set<String> stored = Set.copyOf(sql("select token from commits").lines().toList());
        return acknowledged.stream()
                .filter(commit ->
                        !stored.contains(commit.token()) && lostEarlier.add(commit.token()))
                .toList();
    }

    /**
     * Checks the reported outage against the gap between two commits. A client needs a moment to
     * reconnect.
     */
    void assertReportsOutage(String from) {
        eventually(() -> assertThat(status("lastRecovery.outageSeconds")).isNotEmpty());
        Instant lastCommit =
                commits.all().stream()
                        .filter(commit -> commit.member().equals(from))
                        .toList()
                        .getLast()
                        .time();
        Duration gap = Duration.between(lastCommit, awaitCommitAfter(lastCommit));
        var reported = Duration.ofSeconds(Long.parseLong(status("lastRecovery.outageSeconds")));
        System.out.printf(
                "%d s between two commits; reported outage: %d s; failover: %s s%n",
                gap.toSeconds(), reported.toSeconds(), status("lastRecovery.durationSeconds"));
        assertThat(reported).isGreaterThan(gap.minusSeconds(5));
    }

    /** Fails if a server acknowledged a commit after its successor had acknowledged one. */
    void assertOneWriterAtATime() {
        assertThat(commits.writers())
                .as("the members that acknowledged commits, in order")
                .isEqualTo(primaries);
    }

    private void awaitDnsName() {
        String query =
                "PGCONNECT_TIMEOUT=2 psql -Atc 'select inet_server_addr()' -h postgres.%s.svc.clusterset.local"
                        .formatted(namespace.name());
        String former = primaries.get(primaries.size() - 2);
        for (String member : LabFederation.MEMBERS) {
            if (!member.equals(former)) {
                eventually(() ->
                        assertThat(namespace.member(member).exec("pod/client", query))
                                .isEqualTo(onPrimary().field(POD, "{.status.podIP}")));
            }
        }
    }

    String sql(String statement) {
        return onPrimary().run("exec", POD, "-c", "postgres", "--", "psql", "-Atc", statement);
    }

    /** Drops a table, and gets it back from a snapshot that was taken before. */
    void dropAndRestoreATable() {
        patchPolicy("{\"retention\": {\"latest\": 50}}");
        sql("create table precious as select 42 as answer");
        Instant created = Instant.now();
        eventually(() ->
                assertThat(Instant.parse(status("restorePoints.default[0].time")))
                        .isAfter(created));
        Instant beforeDrop = Instant.now();
        sql("drop table precious");

        System.out.println(dr("restore", "--as-of", beforeDrop.toString(), "--yes").success());

        awaitCommitAfter(Instant.now());
        assertThat(sql("select answer from precious")).isEqualTo("42");
        assertRestoreReportsItsLoss();
    }

    void patchPolicy(String spec) {
        control()
                .run(
                        "patch",
                        "replicationpolicy/ten-seconds",
                        "--type=merge",
                        "--patch={\"spec\": " + spec + "}");
    }

    /** Accepts the loss of a restore, after checking that the reported bounds cover it. */
    void assertRestoreReportsItsLoss() {
        Instant after = Instant.parse(status("lastRecovery.lostAfter"));
        Instant until = Instant.parse(status("lastRecovery.lostUntil"));
        assertThat(newlyLost())
                .isNotEmpty()
                .allSatisfy(commit -> assertThat(commit.time()).isBetween(after, until));
    }

    /**
     * Waits until a new volume has been filled and takes commits, and checks that the reported
     * bounds cover the loss.
     */
    void awaitRestoreOfLostVolume(Instant deleted) {
        eventually(() -> {
            assertThat(status("lastRecovery.type")).as(status("reason")).isEqualTo("Restore");
            assertThat(Instant.parse(status("lastRecovery.startTime"))).isAfter(deleted);
        });
        awaitProtected();
        Instant after = Instant.parse(status("lastRecovery.lostAfter"));
        Instant until = Instant.parse(status("lastRecovery.lostUntil"));
        assertThat(after)
                .as("the snapshot, given an RPO of 10 s")
                .isAfter(deleted.minusSeconds(10));
        assertThat(newlyLost())
                .allSatisfy(commit -> assertThat(commit.time()).isBetween(after, until));
        onPrimary()
                .exec(POD, "pg_amcheck --install-missing --heapallindexed --parent-check postgres");
    }

    /** Ends the protection, and waits until the members have no VolumeGroup. */
    void unprotect() {
        control().run("delete", APPLICATION, "--ignore-not-found", "--timeout=120s");
        eventually(() ->
                assertThat(namespace.inMembers("get", "volumegroups", "-o", "name")).isEmpty());
    }

    /** Removes the database and the volume agents. */
    @Override
    public void close() {
        unprotect();
        namespace.delete();
        federation.control().run("delete", "replicationpolicy/ten-seconds", "--ignore-not-found");
        federation.removeVolumeAgents();
    }

    /** Returns the longest time between two commits after a point in time. */
    Duration longestGapSince(Instant start) {
        return commits.all().stream()
                .map(CommitLog.Commit::time)
                .filter(start::isBefore)
                .gather(Gatherers.windowSliding(2))
                .map(pair -> Duration.between(pair.getFirst(), pair.getLast()))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }
}

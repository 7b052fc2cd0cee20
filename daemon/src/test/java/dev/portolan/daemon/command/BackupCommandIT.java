package dev.portolan.daemon.command;

import static dev.portolan.daemon.command.CliFixture.run;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.engines.LocalControlCluster;
import dev.portolan.daemon.command.CliFixture.CommandResult;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.net.Authority;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Tests the {@code portolan backup} commands against a real control node. */
@Timeout(120)
@Tag("slow")
class BackupCommandIT {
    private static final int OBJECT_COUNT = 40;
    private static final String CONTENT = "x".repeat(100_000);

    @TempDir private Path directory;
    private LocalControlCluster cluster;
    private CliFixture commands;

    @BeforeEach
    void start() {
        cluster =
                LocalControlCluster.start(
                        1,
                        directory.resolve("nodes"),
                        InstantSource.system(),
                        (message, cause) -> {
                            throw new AssertionError(message, cause);
                        },
                        options -> options);
        cluster.awaitReady(Duration.ofSeconds(30));
        ControlNode node = cluster.nodes().getFirst();
        for (int i = 0; i < OBJECT_COUNT; i++) {
            node.store().write(List.of(Write.create(key(i), content())));
        }
        commands =
                new CliFixture(
                        directory, node.store(), new FakeControlCluster(), node.backupSource());
    }

    @AfterEach
    void close() throws Exception {
        commands.close();
        cluster.close();
    }

    @Test
    void createsAndVerifiesBackup() throws IOException {
        Path file = directory.resolve("monday.backup");
        CommandResult created = createBackup(file);
        CommandResult verified = run("backup", "verify", file.toString());

        assertThat(created.err().lines()).allMatch(line -> line.endsWith(" so far"));
        assertThat(created.exitCode()).isZero();
        assertThat(created.out())
                .startsWith(file + ": 40 objects at revision 40, 4.0 MB\n")
                .contains("  cluster  local\n", "  taken    20", "  log      up to entry ");
        assertThat(verified.exitCode()).isZero();
        assertThat(verified.out())
                .startsWith(created.out())
                .contains("\n  configmaps  40\n")
                .endsWith("\nThe backup is intact, and this version can restore it.\n");
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("kubeconfig", "monday.backup", "nodes");
    }

    @Test
    void printsBackupSummaryAsJson() {
        Path file = directory.resolve("monday.backup");
        CommandResult created = createBackup(file, "-o", "json");
        CommandResult verified = run("backup", "-o", "json", "verify", file.toString());

        Document report = Document.parse(created.out());
        assertThat(report.text("file")).isEqualTo(file.toString());
        assertThat(report.at("revision").asLong()).isEqualTo(OBJECT_COUNT);
        assertThat(report.at("complete").asBoolean()).isTrue();
        assertThat(Document.parse(verified.out()).at("objectsByType"))
                .isEqualTo(Json.tree(Map.of("configmaps", OBJECT_COUNT)));
    }

    @Test
    void reportsCorruptBackupExistingFileAndStoppedCluster() throws IOException {
        Path file = directory.resolve("monday.backup");
        createBackup(file);
        byte[] bytes = Files.readAllBytes(file);
        bytes[2_500_000] ^= 1;
        Path damaged = Files.write(directory.resolve("damaged"), bytes);

        assertThat(run("backup", "verify", damaged.toString()))
                .isEqualTo(
                        new CommandResult(
                                1,
                                "",
                                "error: "
                                        + damaged
                                        + " is damaged in chunk 2 of 4, at bytes 2097204 to"
                                        + " 3145791: use another copy of it, or another backup\n"));
        assertThat(createBackup(file).err()).contains("already exists and will not be overwritten");
        cluster.close();
        assertThat(createBackup(directory.resolve("late")))
                .satisfies(commandResult -> assertThat(commandResult.exitCode()).isEqualTo(1))
                .satisfies(commandResult ->
                        assertThat(commandResult.err()).startsWith("error: ").hasLineCount(1));
        assertThat(directory.resolve("late")).doesNotExist();
        assertThat(directory.resolve("late.unfinished")).doesNotExist();
    }

    @Test
    void restoresBackupIntoNewCluster() {
        Path file = directory.resolve("monday.backup");
        createBackup(file);
        Path dataDir = directory.resolve("home");
        String[] restore = {
            "backup",
            "restore",
            file.toString(),
            "--data-dir",
            dataDir.toString(),
            "--set",
            "node.name=node-1",
            "--accept-lost-revocations"
        };
        CommandResult restored = run(restore);

        assertThat(restored.err()).isEmpty();
        assertThat(restored.out())
                .startsWith(dataDir + "/raft: restored 40 objects at revision 1048616\n")
                .contains("  node    node-1 at 127.0.0.1:7443\n", "portolan daemon --join");
        assertThat(run(restore))
                .satisfies(again -> assertThat(again.exitCode()).isEqualTo(1))
                .satisfies(again -> assertThat(again.err()).contains("raft is not empty"));
        try (ControlNode node = startSingleNode(dataDir.resolve("raft"))) {
            assertThat(node.store().get(key(7), ReadConsistency.LINEARIZABLE))
                    .hasValueSatisfying(
                            object -> assertThat(object.content()).isEqualTo(content()));
        }
    }

    @Test
    void aRestoreDoesNotUndoRevocationsUnasked() {
        Path file = directory.resolve("monday.backup");
        createBackup(file);
        Path dataDir = directory.resolve("home");

        CommandResult refused =
                run("backup", "restore", file.toString(), "--data-dir", dataDir.toString());

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("--revocations-from", "--accept-lost-revocations");
        assertThat(dataDir).doesNotExist();
    }

    @Test
    void aRestoreKeepsTheRevocationsAndEndedAgentKeysOfANewerBackup() {
        Path monday = directory.resolve("monday.backup");
        Path friday = directory.resolve("friday.backup");
        String time = "2026-03-02T02:00:00Z";
        put(RevocationList.KEY, data(RevocationList.KEY, "node.a", time));
        registerAgent("alpha", "leaked");
        registerAgent("beta", "kept");
        createBackup(monday);
        put(RevocationList.KEY, data(RevocationList.KEY, "node.b", time));
        put(RevocationList.VOLUME_AGENTS_KEY, data(RevocationList.VOLUME_AGENTS_KEY, "beta", time));
        registerAgent("alpha", "new");
        put(key(OBJECT_COUNT), content());
        createBackup(friday);
        Path dataDir = directory.resolve("home");

        assertThat(restore(friday, monday, dataDir).err()).contains("is older than");
        assertThat(restore(monday, friday, dataDir).err()).isEmpty();

        try (ControlNode node = startSingleNode(dataDir.resolve("raft"))) {
            Function<ResourceKey, Optional<Document>> restored =
                    key ->
                            node.store()
                                    .get(key, ReadConsistency.LINEARIZABLE)
                                    .map(StoredObject::content);
            assertThat(RevocationList.of(restored.apply(RevocationList.KEY)).entries())
                    .containsOnlyKeys(
                            "node.a",
                            "node.b",
                            RevocationList.Subject.key("leaked".getBytes(UTF_8), "").id());
            assertThat(
                            restored.apply(RevocationList.VOLUME_AGENTS_KEY)
                                    .orElseThrow()
                                    .textMap("data"))
                    .isEqualTo(Map.of("beta", time));
            assertThat(restored.apply(key(OBJECT_COUNT))).isEmpty();
        }
    }

    @Test
    void aRestoreKeepsALaterRotationAndWarnsOfAnExpiredToken() {
        Path monday = directory.resolve("monday.backup");
        Path friday = directory.resolve("friday.backup");
        ResourceKey volumes = MemberAuthority.VOLUMES.key();
        Authority leaked = Authority.create("test", Instant.now());
        put(volumes, MemberAuthority.write(SecretData.create(volumes, Map.of()), leaked));
        var secret = new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "alpha");
        put(
                secret,
                SecretData.create(
                        secret,
                        Map.of(
                                "token",
                                "a."
                                        + Base64.getUrlEncoder()
                                                .encodeToString("{\"exp\": 60}".getBytes(UTF_8))
                                        + ".b")));
        put(
                MemberCluster.key(new ClusterName("alpha")),
                Document.parse(
"""
{"metadata": {"name": "alpha"}, "spec": {"endpoint": "https://alpha", "credentialsRef": {"namespace": "portolan-system", "name": "alpha"}}}
"""));
        createBackup(monday);
        put(
                volumes,
                MemberAuthority.write(
                        SecretData.create(volumes, Map.of()), leaked.rotate(Instant.now())));
        createBackup(friday);

        assertThat(restore(monday, friday, directory.resolve("home")).err())
                .contains("the token of alpha expired at 1970-01-01T00:01:00Z. Join it again.");
        try (ControlNode node = startSingleNode(directory.resolve("home/raft"))) {
            assertThat(
                            MemberAuthority.read(
                                            node.store()
                                                    .get(volumes, ReadConsistency.LINEARIZABLE)
                                                    .orElseThrow()
                                                    .content())
                                    .generation())
                    .isEqualTo(2);
        }
    }

    private static CommandResult restore(Path file, Path revocations, Path dataDir) {
        return run(
                "backup",
                "restore",
                file.toString(),
                "--revocations-from=" + revocations,
                "--data-dir=" + dataDir,
                "--set=node.name=node-1");
    }

    private void registerAgent(String member, String publicKey) {
        var key = new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, member);
        String encoded = Base64.getEncoder().encodeToString(publicKey.getBytes(UTF_8));
        put(key, SecretData.create(key, Map.of(JoinToken.AGENT_KEY, encoded)));
    }

    private static Document data(ResourceKey configMap, String key, String value) {
        return Document.wrap(ObjectSkeleton.of("v1", "ConfigMap", configMap))
                .edit(root -> root.putObject("data").put(key, value));
    }

    private void put(ResourceKey key, Document content) {
        ResourceStore store = cluster.nodes().getFirst().store();
        store.write(Write.createOrUpdate(key, content, store.get(key, ReadConsistency.LOCAL)));
    }

    @Test
    void backsUpStoppedNodeAndWarnsOfDataLoss() throws IOException {
        Path dataDir = directory.resolve("home");
        Files.createDirectories(dataDir);
        String[] create = {
            "backup",
            "create",
            directory.resolve("last").toString(),
            "--data-dir",
            dataDir.toString()
        };
        assertThat(run(create).err()).contains("raft has no journal of a control node in it");
        cluster.close();
        Files.move(directory.resolve("nodes").resolve("node-1"), dataDir.resolve("raft"));
        CommandResult created = run(create);

        assertThat(created.err()).isEmpty();
        assertThat(created.out())
                .contains(": 40 objects at revision 40, 4.0 MB\n")
                .contains("other nodes had after entry ", "may never have been acknowledged");
        assertThat(run("backup", "verify", directory.resolve("last").toString()).exitCode())
                .isZero();
    }

    private static ControlNode startSingleNode(Path directory) {
        NodeAddress self = new NodeAddress(new NodeName("node-1"), "127.0.0.1", 7443);
        ControlNode node =
                ControlNode.start(
                        ControlOptions.of(
                                "local",
                                self.node(),
                                List.of(self),
                                directory,
                                InstantSource.system()));
        node.awaitReady(Duration.ofSeconds(30));
        return node;
    }

    private CommandResult createBackup(Path file, String... extraArguments) {
        List<String> arguments = new ArrayList<>(List.of("backup", "create", file.toString()));
        arguments.addAll(Arrays.asList(extraArguments));
        return commands.runAgainstServer(arguments.toArray(String[]::new));
    }

    private static ResourceKey key(int number) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "c" + number);
    }

    private static Document content() {
        return Document.parse("{\"data\": {\"v\": \"" + CONTENT + "\"}}");
    }
}

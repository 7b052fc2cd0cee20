package dev.portolan.daemon.command;

import static dev.portolan.daemon.command.ServedCommands.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.ControlNode;
import dev.portolan.control.ControlOptions;
import dev.portolan.control.LocalCluster;
import dev.portolan.daemon.command.ServedCommands.Run;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Tests the {@code portolan backup} commands against a real control node.
 */
@Timeout(120)
class BackupCommandIT {
    private static final int OBJECTS = 40;
    private static final String CONTENT = "x".repeat(100_000);

    @TempDir private Path folder;
    private LocalCluster cluster;
    private ServedCommands commands;

    @BeforeEach
    void start() {
        cluster =
                LocalCluster.start(
                        1,
                        folder.resolve("nodes"),
                        InstantSource.system(),
                        (what, cause) -> {
                            throw new AssertionError(what, cause);
                        },
                        options -> options);
        cluster.awaitReady(Duration.ofSeconds(30));
        ControlNode node = cluster.nodes().getFirst();
        for (int i = 0; i < OBJECTS; i++) {
            node.store().write(List.of(Write.create(key(i), content())));
        }
        commands =
                new ServedCommands(folder, node.store(), new FakeControlCluster(), node.backups());
    }

    @AfterEach
    void close() throws Exception {
        commands.close();
        cluster.close();
    }

    @Test
    void makesABackupAndSaysWhatIsInIt() throws IOException {
        Path file = folder.resolve("monday.backup");
        Run made = create(file);
        Run checked = run("backup", "verify", file.toString());

        assertThat(made.err()).isEmpty();
        assertThat(made.exit()).isZero();
        assertThat(made.out())
                .startsWith(file + ": 40 objects at revision 40, 4.0 MB\n")
                .contains("  cluster  local\n", "  taken    20", "  log      up to entry ");
        assertThat(checked.exit()).isZero();
        assertThat(checked.out())
                .startsWith(made.out())
                .contains("\n  configmaps  40\n")
                .endsWith("\nThe backup is intact, and this version can restore it.\n");
        assertThat(folder.toFile().list())
                .containsExactlyInAnyOrder("kubeconfig", "monday.backup", "nodes");
    }

    @Test
    void describesABackupForPrograms() {
        Path file = folder.resolve("monday.backup");
        Run made = create(file, "-o", "json");
        Run checked = run("backup", "-o", "json", "verify", file.toString());

        Document label = Document.parse(made.out());
        assertThat(label.text("file")).isEqualTo(file.toString());
        assertThat(label.at("revision").asLong()).isEqualTo(OBJECTS);
        assertThat(label.at("complete").asBoolean()).isTrue();
        assertThat(Document.parse(checked.out()).at("objectsByType"))
                .isEqualTo(Json.tree(Map.of("configmaps", OBJECTS)));
    }

    @Test
    void saysWhatIsWrong() throws IOException {
        Path file = folder.resolve("monday.backup");
        create(file);
        byte[] bytes = Files.readAllBytes(file);
        bytes[2_500_000] ^= 1;
        Path damaged = Files.write(folder.resolve("damaged"), bytes);

        assertThat(run("backup", "verify", damaged.toString()))
                .isEqualTo(
                        new Run(
                                1,
                                "",
                                "error: "
                                        + damaged
                                        + " is damaged in chunk 2 of 4, at bytes 2097204 to"
                                        + " 3145791: use another copy of it, or another backup\n"));
        assertThat(create(file).err()).contains("exists, and is not written over");
        cluster.close();
        assertThat(create(folder.resolve("late")))
                .satisfies(run -> assertThat(run.exit()).isEqualTo(1))
                .satisfies(run -> assertThat(run.err()).startsWith("error: ").hasLineCount(1));
        assertThat(folder.resolve("late")).doesNotExist();
        assertThat(folder.resolve("late.unfinished")).doesNotExist();
    }

    @Test
    void beginsANewClusterWithABackup() {
        Path file = folder.resolve("monday.backup");
        create(file);
        Path home = folder.resolve("home");
        String[] restore = {
            "backup",
            "restore",
            file.toString(),
            "--data-dir",
            home.toString(),
            "--set",
            "node.name=node-1"
        };
        Run restored = run(restore);

        assertThat(restored.err()).isEmpty();
        assertThat(restored.out())
                .startsWith(home + "/raft: restored 40 objects at revision 1048616\n")
                .contains("  node    node-1 at 127.0.0.1:7443\n", "portolan daemon --join");
        assertThat(run(restore))
                .satisfies(again -> assertThat(again.exit()).isEqualTo(1))
                .satisfies(again -> assertThat(again.err()).contains("raft is not empty"));
        try (ControlNode node = startAlone(home.resolve("raft"))) {
            assertThat(node.store().get(key(7), ReadLevel.LINEARIZABLE))
                    .hasValueSatisfying(
                            object -> assertThat(object.content()).isEqualTo(content()));
        }
    }

    @Test
    void makesABackupOfWhatAStoppedNodeHasAndStatesTheLoss() throws IOException {
        Path home = folder.resolve("home");
        Files.createDirectories(home);
        String[] create = {
            "backup", "create", folder.resolve("last").toString(), "--data-dir", home.toString()
        };
        assertThat(run(create).err()).contains("raft has no journal of a control node in it");
        cluster.close();
        Files.move(folder.resolve("nodes").resolve("node-1"), home.resolve("raft"));
        Run made = run(create);

        assertThat(made.err()).isEmpty();
        assertThat(made.out())
                .contains(": 40 objects at revision 40, 4.0 MB\n")
                .contains("other nodes had after entry ", "may never have been acknowledged");
        assertThat(run("backup", "verify", folder.resolve("last").toString()).exit()).isZero();
    }

    private static ControlNode startAlone(Path directory) {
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

    private Run create(Path file, String... more) {
        List<String> words = new ArrayList<>(List.of("backup", "create", file.toString()));
        words.addAll(Arrays.asList(more));
        return commands.call(words.toArray(String[]::new));
    }

    private static ResourceKey key(int number) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "c" + number);
    }

    private static Document content() {
        return Document.parse("{\"data\": {\"v\": \"" + CONTENT + "\"}}");
    }
}

package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.PrivateFiles;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.store.encryption.EncryptionStatus;
import dev.portolan.control.store.encryption.KeyFile;
import dev.portolan.control.store.encryption.SecretKeyset;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Document;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Runs the encryption procedures of docs/guides/security.md on three nodes, and searches their
 * files for plaintext Secret values.
 */
@Timeout(180)
@Tag("slow")
class EncryptionAtRestIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final String KEY_FILE = "pki/secrets.keyset";
    private static final String BEFORE = "written-before-encryption";
    private static final String AFTER = "written-after-encryption";

    @TempDir private Path directory;
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Vertx vertx = lifecycle.addVertx();
    private final List<ConfiguredNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        lifecycle.close();
    }

    @Test
    void migratesRotatesAndRestoresWithoutWritingPlaintext() throws Exception {
        startThreeNodesWithoutKeys();
        ConfiguredNode first = nodes.getFirst();
        Path keys = first.directory().resolve(KEY_FILE);
        applySecret(first, "before", BEFORE);
        assertThat(filesContaining(backup("clear"), BEFORE))
                .as("the search finds plaintext in an unencrypted backup")
                .isNotEmpty();

        assertThat(ConfiguredNode.run("encryption", "add-key", keys).output())
                .contains("Created " + keys, "If your nodes already have a key file");
        String oldKey = distributeKeys(keys);
        applySecret(nodes.getLast(), "after", AFTER);
        assertThat(ConfiguredNode.run("encryption", "add-key", keys).exitCode()).isZero();
        assertThat(first.runAsAdmin("encryption", "remove-key", keys, oldKey).output())
                .contains("has not finished switching");
        String newKey = distributeKeys(keys);
        assertThat(first.runAsAdmin("encryption", "remove-key", keys, oldKey).exitCode()).isZero();

        nodes.forEach(EncryptionAtRestIT::assertServesBothSecrets);
        Path backup = backup("encrypted");
        first.node().control().compact();
        await().atMost(AWAIT_TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        !filesContaining(first.directory().resolve("raft/snapshots"), "ciphertext")
                                .isEmpty());
        nodes.forEach(node -> node.node().close());
        assertThat(filesContaining(first.directory().resolve("raft/journal"), BEFORE))
                .as("the search finds plaintext in old log entries")
                .isNotEmpty();
        assertThat(filesContaining(directory, AFTER)).isEmpty();
        assertThat(filesContaining(backup, BEFORE)).isEmpty();
        assertThat(ConfiguredNode.run("backup", "verify", backup).output())
                .contains("needs these encryption keys: " + newKey + "\n");
        assertRestoresOnlyWith(keys, newKey, backup);
    }

    private void assertRestoresOnlyWith(Path keys, String keyId, Path backup) throws IOException {
        Path settings = ConfiguredNode.writeSettings(directory.resolve("restored"), "");
        Path restoredKeys = settings.resolveSibling(KEY_FILE);
        Object[] restore = {
            "backup", "restore", backup, "--revocations-from", backup, "--config", settings
        };
        assertThat(ConfiguredNode.run(restore).output())
                .contains("needs the encryption key " + keyId, restoredKeys + " does not exist");
        PrivateFiles.write(restoredKeys, Files.readString(keys));
        assertThat(ConfiguredNode.run(restore).exitCode()).isZero();

        PrivateFiles.write(restoredKeys, SecretKeyset.generate().toJson());
        assertThatThrownBy(() -> start(settings)).hasMessageContainingAll(keyId, "holds only");
        PrivateFiles.write(restoredKeys, Files.readString(keys));
        ConfiguredNode restored = start(settings);
        assertServesBothSecrets(restored);
        restored.node().close();
        assertThat(filesContaining(restored.directory(), BEFORE)).isEmpty();
    }

    private String distributeKeys(Path keys) throws IOException {
        for (ConfiguredNode node : nodes) {
            PrivateFiles.write(node.directory().resolve(KEY_FILE), Files.readString(keys));
        }
        String keyId = KeyFile.plaintext(keys).read().primary();
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        nodes.getFirst()
                                .node()
                                .control()
                                .state()
                                .get(EncryptionStatus.KEY)
                                .filter(status ->
                                        EncryptionStatus.of(status.content())
                                                .inUse()
                                                .equals(List.of(keyId)))
                                .isPresent());
        assertThat(nodes.getFirst().runAsAdmin("encryption", "status").exitCode()).isZero();
        return keyId;
    }

    private Path backup(String name) {
        assertThat(
                        nodes.getFirst()
                                .runAsAdmin("backup", "create", directory.resolve(name))
                                .exitCode())
                .isZero();
        return directory.resolve(name);
    }

    private static void applySecret(ConfiguredNode node, String name, String value) {
        try (ControlClient client = client(node)) {
            new KubectlApply(client)
                    .apply(
                            Document.parse(
                                    """
                                    {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "%s"}, "stringData": {"v": "%s"}}
                                    """
                                            .formatted(name, value)));
        }
    }

    private static void assertServesBothSecrets(ConfiguredNode node) {
        try (ControlClient client = client(node)) {
            List<Document> secrets = client.list("/api/v1/namespaces/default/secrets");
            assertThat(secrets)
                    .extracting(secret -> secret.text("data", "v"))
                    .containsExactly(base64(AFTER), base64(BEFORE));
            assertThat(secrets.getFirst().annotations().toString()).contains(AFTER);
        }
    }

    private static ControlClient client(ConfiguredNode node) {
        return new ControlClient(UserKubeconfig.find(node.kubeconfig().toString(), Map.of()));
    }

    private static List<Path> filesContaining(Path root, String value) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String content = Files.readString(file, ISO_8859_1);
                if (content.contains(value) || content.contains(base64(value))) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private void startThreeNodesWithoutKeys() throws Exception {
        var _ = CertificateAuthority.loadOrCreate(directory, "portolan", InstantSource.system());
        List<Integer> ports = LoopbackPorts.allocate(3);
        List<String> peers =
                ports.stream()
                        .map(port -> "{name: n%1$d, address: '127.0.0.1:%1$d'}".formatted(port))
                        .toList();
        List<Future<ConfiguredNode>> starting = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int port : ports) {
                Path settings =
                        ConfiguredNode.writeSettings(
                                directory.resolve("n" + port),
                                "control: {raft: '127.0.0.1:%d', peers: %s}"
                                        .formatted(port, peers));
                for (String file : List.of("ca.crt", "ca.key")) {
                    PrivateFiles.write(
                            settings.resolveSibling("pki/" + file),
                            Files.readString(directory.resolve(file)));
                }
                starting.add(threads.submit(() -> start(settings)));
            }
        }
        for (Future<ConfiguredNode> node : starting) {
            nodes.add(node.get());
        }
    }

    private ConfiguredNode start(Path settings) throws IOException {
        return ConfiguredNode.start(settings, vertx, InstantSource.system(), lifecycle);
    }
}

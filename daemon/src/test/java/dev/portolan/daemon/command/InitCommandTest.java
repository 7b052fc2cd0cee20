package dev.portolan.daemon.command;

import static dev.portolan.daemon.command.CliFixture.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.command.CliFixture.CommandResult;
import dev.portolan.daemon.node.AdminKubeconfig;
import dev.portolan.daemon.node.PkiDirectory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Map;

class InitCommandTest {
    @TempDir private Path directory;

    @Test
    void writesTheFilesOfAFirstNodeAndNamesTheNextStep() throws IOException {
        CommandResult result =
                run("init", "--data-dir", directory.toString(), "--set", "api.listen=0.0.0.0:9443");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out())
                .contains(
                        "portolan daemon --config " + directory + "/portolan.yaml",
                        "--from-file=" + directory + "/pki\n");
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("portolan.yaml", "pki", "admin.kubeconfig");
        String[] keys = directory.resolve("pki").toFile().list();
        assertThat(keys)
                .containsExactlyInAnyOrder("ca.crt", "ca.key", "secrets.keyset", "admin.token");
        for (String key : keys) {
            assertThat(
                            PosixFilePermissions.toString(
                                    Files.getPosixFilePermissions(
                                            directory.resolve("pki").resolve(key))))
                    .isEqualTo("rw-------");
        }
        assertThat(settings().api().pki()).isEqualTo(directory.resolve("pki"));
        assertThat(server()).hasToString("https://127.0.0.1:9443");
    }

    @Test
    void createsPrivateDirectoriesThatADaemonFindsFromAnywhere() throws IOException {
        Path pki = directory.resolve("keys");
        Path relative = Path.of("").toAbsolutePath().relativize(pki);

        run(
                "init",
                "--data-dir",
                directory.toString(),
                "--set=api.pki=" + relative,
                "--set=api.listen=[::]:9443");

        assertThat(settings().api().pki()).isEqualTo(pki);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(pki)))
                .isEqualTo("rwx------");
        assertThat(server()).hasToString("https://127.0.0.1:9443");
    }

    @Test
    void theServerIsInTheCertificateAndStaysInTheKubeconfig() throws IOException {
        run(
                "init",
                "--data-dir",
                directory.toString(),
                "--server",
                "https://portolan.example.org",
                "--set",
                "api.names=10.0.0.1");
        PortolanConfig config = settings();

        AdminKubeconfig.write(
                config,
                "https://0.0.0.0:8443",
                PkiDirectory.loadOrCreate(config, InstantSource.system()),
                "rotated");

        assertThat(config.api().names()).containsExactly("10.0.0.1", "portolan.example.org");
        assertThat(server()).hasToString("https://portolan.example.org");
        assertThat(AdminKubeconfig.path(config)).content().contains("token: rotated");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "portolan.yaml",
                "admin.kubeconfig",
                "pki/ca.key",
                "pki/secrets.keyset",
                "raft"
            })
    void overwritesNothing(String name) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "mine");

        CommandResult result = run("init", "--data-dir", directory.toString());

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains(file + " already exists");
        try (var files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)).containsExactly(file);
        }
        assertThat(file).hasContent("mine");
    }

    @ParameterizedTest
    @CsvSource({
        "--set=control.engine=etcd, control.etcd.endpoints: must list",
        "--set=encryption.keyFile=/missing, encryption.keyFile: /missing does not exist",
        "--set=api.names=example.org:8443, is not a DNS name or an IP address",
        "--server=http://a:1, --server must be https://HOST"
    })
    void writesNothingAfterBadInput(String option, String message) {
        CommandResult result =
                run("init", "--data-dir", directory.resolve("new").toString(), option);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains(message);
        assertThat(directory).isEmptyDirectory();
    }

    private PortolanConfig settings() throws IOException {
        return SettingsOptions.validate(
                ConfigSources.ofFile(
                        "portolan.yaml", Files.readString(directory.resolve("portolan.yaml"))));
    }

    private URI server() {
        return UserKubeconfig.find(directory.resolve("admin.kubeconfig").toString(), Map.of())
                .server();
    }
}

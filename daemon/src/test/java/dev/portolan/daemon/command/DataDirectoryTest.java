package dev.portolan.daemon.command;

import static dev.portolan.daemon.command.CliFixture.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.command.CliFixture.CommandResult;
import dev.portolan.daemon.node.DataDirectory;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tests which data directories {@code portolan daemon} refuses, and that it then writes nothing.
 */
@Timeout(60)
class DataDirectoryTest {
    @TempDir private Path directory;
    private Path data;
    private Path metadata;
    private PortolanConfig config;

    @BeforeEach
    void createUsedDirectory() throws IOException {
        data = directory.resolve("data");
        metadata = data.resolve("raft/metadata.json");
        assertThat(run("init", "--data-dir", data.toString()).exitCode()).isZero();
        config =
                SettingsOptions.validate(
                        new ConfigSources(
                                "", "", Map.of(), Map.of("node.dataDir", data.toString())));
        Files.createDirectories(data.resolve("raft/journal"));
        DataDirectory.record(config);
    }

    @Test
    void refusesAnotherEngine() throws IOException {
        assertRefused(
                "belongs to the embedded engine, but control.engine is atomix",
                "control.engine=atomix");
        assertRefused(
                "set it to embedded. To change the engine, restore a backup",
                "control.engine=etcd",
                "control.etcd.endpoints=http://127.0.0.1:1");
    }

    @Test
    void refusesAnotherFederation() throws IOException {
        run("init", "--data-dir", directory.resolve("other").toString());

        assertRefused("belongs to another federation", "api.pki=" + directory.resolve("other/pki"));
    }

    @Test
    void refusesANewerFormatAndADamagedRecord() throws IOException {
        Files.writeString(metadata, "{\"format\": 2}");
        assertRefused("has format 2, and this version reads up to 1");

        Files.writeString(metadata, "{\"form");
        assertRefused(metadata + " is damaged");
    }

    @Test
    void refusesTheKeyOfAnotherAuthority() throws IOException {
        run("init", "--data-dir", directory.resolve("other").toString());
        Files.copy(
                directory.resolve("other/pki/ca.key"),
                data.resolve("pki/ca.key"),
                StandardCopyOption.REPLACE_EXISTING);

        assertRefused("ca.key: the key does not belong to the certificate");
    }

    @Test
    void createsNoAuthorityForEtcd() throws IOException {
        assertRefused(
                "create it for a new federation with `portolan init`",
                "node.dataDir=" + directory.resolve("empty"),
                "control.engine=etcd",
                "control.etcd.endpoints=http://127.0.0.1:1");
    }

    @Test
    void recognisesTheEngineWithoutTheRecord() throws IOException {
        Files.delete(metadata);

        DataDirectory.check(config);

        assertRefused("belongs to the embedded engine", "control.engine=atomix");
    }

    @Test
    void createsNoAuthorityForAUsedDirectoryWithoutTheRecord() throws IOException {
        Files.delete(metadata);
        Files.move(data.resolve("pki"), directory.resolve("elsewhere"));

        assertRefused("its certificate authority is not in " + data.resolve("pki"));
    }

    private void assertRefused(String message, String... settings) throws IOException {
        List<String> before = listFiles();
        List<String> arguments =
                Stream.concat(Stream.of("node.dataDir=" + data), Stream.of(settings))
                        .map(setting -> "--set=" + setting)
                        .toList();

        CommandResult result =
                run(Stream.concat(Stream.of("daemon"), arguments.stream()).toArray(String[]::new));

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains(message).hasLineCount(1);
        assertThat(listFiles()).isEqualTo(before);
    }

    private List<String> listFiles() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted().map(file -> file + " " + file.toFile().lastModified()).toList();
        }
    }
}

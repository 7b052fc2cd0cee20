package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.model.fixture.LoopbackPorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;

/** Runs the packaged daemon, and checks that only the atomix engine loads Atomix and Kryo. */
@Timeout(180)
@Tag("slow")
class AtomixLoadingIT {
    private static final Path JAR = Path.of("target/portolan.jar");

    @TempDir private Path directory;

    @Test
    void theClassPathHasNoJarOfAtomix() throws IOException {
        try (var jar = new JarFile(JAR.toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Class-Path"))
                    .contains("portolan-control-engines")
                    .doesNotContain("atomix", "kryo", "objenesis", "reflectasm", "minlog");
        }
    }

    @Test
    void theEmbeddedEngineLoadsNoClassOfAtomix() throws Exception {
        assertThat(classesLoadedOn("embedded"))
                .anyMatch(line -> line.contains(".RaftCommandLog "))
                .noneMatch(line ->
                        line.matches(
                                "(io.atomix|com.esotericsoftware|dev.portolan.control.engines.atomix).*"));
    }

    @Test
    void theAtomixEngineLoadsThemFromTheirOwnDirectory() throws Exception {
        assertThat(classesLoadedOn("atomix"))
                .anyMatch(line ->
                        line.startsWith("io.atomix.protocols.raft.impl.RaftContext ")
                                && line.contains("/lib/atomix/"));
    }

    /**
     * Runs a daemon until it has stored and served an object, and returns the JVM's log of loaded
     * classes.
     */
    private List<String> classesLoadedOn(String engine) throws Exception {
        Path data = directory.resolve("node");
        Path settings =
                ConfiguredNode.writeSettings(
                        data,
                        "control: {engine: %s, raft: '127.0.0.1:%d'}"
                                .formatted(engine, LoopbackPorts.allocate()));
        Path classes = directory.resolve("classes.log");
        Path log = directory.resolve("daemon.log");
        Path kubeconfig = data.resolve("admin.kubeconfig");
        Process daemon =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-Xlog:class+load:file=" + classes + ":none",
                                "-jar",
                                JAR.toString(),
                                "daemon",
                                "--config",
                                settings.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> Files.exists(kubeconfig) || !daemon.isAlive());
            assertThat(daemon.isAlive()).as(Files.readString(log)).isTrue();
            try (var client =
                    new ControlClient(UserKubeconfig.find(kubeconfig.toString(), Map.of()))) {
                assertThat(client.find("/api/v1/namespaces/portolan-system")).isPresent();
            }
        } finally {
            daemon.destroyForcibly().waitFor();
        }
        return Files.readAllLines(classes);
    }
}

package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.Portolan;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tests the checks before a control node joins a running Raft cluster. The node needs a copy of the
 * cluster's certificate authority, because no peer would trust one that it generated itself.
 */
class NodeJoinFilesTest {
    @TempDir private Path directory;

    @Test
    void reportsEveryMissingFile() {
        assertThat(NodeJoinFiles.missing(config(true)))
                .containsExactly(
                        "api.pki: "
                                + directory
                                + "/ca.crt is missing: copy the entire directory from a running"
                                + " node",
                        "api.pki: "
                                + directory
                                + "/ca.key is missing: copy the entire directory from a running"
                                + " node",
                        "control.tls.certificate: " + directory + "/b.crt cannot be read",
                        "control.tls.key: " + directory + "/b.key cannot be read",
                        "control.tls.authority: " + directory + "/nodes.crt cannot be read");
    }

    @Test
    void reportsNothingIfFilesExistOrNodeIsNotJoining() throws IOException {
        assertThat(NodeJoinFiles.missing(config(false))).isEmpty();

        for (String name : new String[] {"ca.crt", "ca.key", "b.crt", "b.key", "nodes.crt"}) {
            Files.createFile(directory.resolve(name));
        }
        assertThat(NodeJoinFiles.missing(config(true))).isEmpty();
    }

    @Test
    void daemonRefusesToJoinWithoutPeers() {
        StringWriter errors = new StringWriter();

        int exitCode =
                Portolan.commandLine()
                        .setErr(new PrintWriter(errors, true))
                        .execute("daemon", "--join", "--set", "node.name=b");

        assertThat(exitCode).isEqualTo(1);
        assertThat(errors.toString())
                .contains("must include this node, b")
                .contains("must include a running node");
    }

    private PortolanConfig config(boolean join) {
        String yaml =
                """
                node: {name: b}
                control:
                  join: %s
                  peers:
                    - {name: a, address: "10.0.0.1:7443"}
                    - {name: b, address: "10.0.0.2:7443"}
                    - {name: c, address: "10.0.0.3:7443"}
                  tls: {certificate: %2$s/b.crt, key: %2$s/b.key, authority: %2$s/nodes.crt}
                api: {pki: "%2$s"}
                """
                        .formatted(join, directory);
        return switch (ConfigReader.read(ConfigSources.ofFile("portolan.yaml", yaml))) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid invalid -> throw new AssertionError(invalid.describe());
        };
    }
}

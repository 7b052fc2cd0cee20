package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.daemon.Portolan;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.simulator.SimulatedFleet;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs a file of the console's browser tests against a federation. The tests change the federation
 * by printing {@code @apply MANIFEST}, {@code @members LIST} or {@code @fault COMMAND}.
 */
record BrowserTests(PortolanNode node, ControlClient client, SimulatedFleet fleet) {
    static void requirePrograms() {
        List.of("node", "npm", "chromium").forEach(ExternalPrograms::require);
    }

    /**
     * @param kubeconfigs the users' files, by the names that the tests use
     */
    void run(String file, Map<String, Path> kubeconfigs) throws Exception {
        requirePrograms();
        var builder =
                new ProcessBuilder("../console/run", "test", "src/test/browser/" + file)
                        .redirectErrorStream(true);
        builder.environment().put("CONSOLE_TEST", settings(kubeconfigs).toString());
        Process tests = builder.start();
        StringBuilder output = new StringBuilder();
        try (BufferedReader lines = tests.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!execute(line)) {
                    System.out.println(line);
                    output.append(line).append('\n');
                }
            }
            assertThat(tests.waitFor()).as(output.toString()).isZero();
            assertThat(output).containsPattern("pass [1-9]");
        } finally {
            tests.descendants().forEach(ProcessHandle::destroy);
            tests.destroy();
        }
    }

    private boolean execute(String line) throws InterruptedException {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
            case "@apply" ->
                    new KubectlApply(client).apply(Document.parse(words[1].getBytes(UTF_8)));
            case "@members" -> storeMembers(Document.parse(words[1].getBytes(UTF_8)));
            case "@fault" -> assertThat(new FaultConsole(fleet).execute(words[1])).endsWith("done");
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Stores many members with their status in one write, which the API cannot do. */
    private void storeMembers(Document list) {
        List<Write> writes =
                list.items("items").stream()
                        .map(item -> Document.wrap(item.deepCopy()))
                        .<Write>map(member ->
                                Write.create(
                                        MemberCluster.key(new ClusterName(member.name())), member))
                        .toList();
        assertThat(node.control().store().write(writes)).isInstanceOf(WriteOutcome.Written.class);
    }

    private ObjectNode settings(Map<String, Path> kubeconfigs) {
        ObjectNode settings =
                Json.mapper()
                        .createObjectNode()
                        .put("chromium", ExternalPrograms.require("chromium").toString())
                        .put("consolePort", node.console().orElseThrow().port());
        settings.putArray("portolan")
                .add(Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .add("-XX:TieredStopAtLevel=1")
                .add("-XX:+UseSerialGC")
                .add("--sun-misc-unsafe-memory-access=allow")
                .add("--enable-native-access=ALL-UNNAMED")
                .add("-cp")
                .add(System.getProperty("java.class.path"))
                .add(Portolan.class.getName());
        kubeconfigs.forEach(
                (user, path) -> settings.withObject("/kubeconfigs").put(user, path.toString()));
        return settings;
    }
}

package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The agent of a {@link BareMember}, with the JVM options of its pod. */
record AgentProcess(ChildProcess process, BareMember member) implements AutoCloseable {
    private static final Path MANIFEST =
            Path.of("cli/src/main/resources/dev/portolan/cli/join/agent.yaml");
    private static final String SUMMARY =
            "/api/v1/namespaces/portolan-system/configmaps/portolan-summary";

    /** Starts the process and returns at once. The working directory must be a built checkout. */
    static AgentProcess start(BareMember member, Path directory) throws IOException {
        member.send(
                "POST",
                "/api/v1/namespaces",
                "application/json",
                "{\"metadata\": {\"name\": \"portolan-system\"}}");
        Path kubeconfig =
                Files.writeString(
                        directory.resolve(member.name() + ".kubeconfig"),
                        member.server().kubeconfig().toYaml());
        List<String> command =
                new ArrayList<>(
                        List.of("env", "KUBERNETES_SERVICE_HOST=", "KUBECONFIG=" + kubeconfig));
        for (Document object : KubectlApply.read("agent.yaml", Files.readString(MANIFEST))) {
            object.node()
                    .at("/spec/template/spec/containers/0/env")
                    .forEach(variable ->
                            command.add(
                                    variable.path("name").asText()
                                            + "="
                                            + variable.path("value").asText()));
        }
        command.addAll(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-jar",
                        "daemon/target/portolan.jar",
                        "agent",
                        "--member=" + member.name(),
                        "--node-address=127.0.0.1",
                        "--probe-address=127.0.0.1",
                        "--probe-port=0"));
        return new AgentProcess(
                ChildProcess.start("agent-" + member.name(), command, directory), member);
    }

    /** Returns once the agent has published a summary with that many pods. */
    void awaitSummary(int pods) {
        var _ =
                process.await(
                        Duration.ofMinutes(10),
                        "the summary of " + member.name(),
                        () ->
                                member.server()
                                        .api()
                                        .find(SUMMARY)
                                        .filter(head ->
                                                head.text("data", "pods").equals("" + pods)));
    }

    @Override
    public void close() {
        process.close();
    }
}

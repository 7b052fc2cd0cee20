package dev.portolan.benchmarks;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A control node with default settings in a child process, and a client for its API. */
public record BenchmarkDaemon(ChildProcess process, ControlClient api) implements AutoCloseable {
    /** Returns once the API serves. The working directory must be a built checkout. */
    public static BenchmarkDaemon start(Path directory) throws IOException {
        var launcher = new DaemonLauncher(directory, "bench");
        return await(launcher, launcher.startAlone(""));
    }

    /** Returns once the API of a node that has just been started serves. */
    public static BenchmarkDaemon await(DaemonLauncher launcher, ChildProcess process)
            throws IOException {
        try {
            Path kubeconfig =
                    process.await(
                            Duration.ofMinutes(2),
                            "the daemon's kubeconfig",
                            () ->
                                    Optional.of(launcher.kubeconfig())
                                            .filter(file -> file.toFile().length() > 0));
            return new BenchmarkDaemon(
                    process,
                    new ControlClient(UserKubeconfig.find(kubeconfig.toString(), Map.of())));
        } catch (RuntimeException e) {
            process.close();
            throw e;
        }
    }

    public void create(String collection, String json) {
        ControlClient.require(
                api.send("POST", collection, "application/json", json), "POST " + collection);
    }

    public void createNamespace(String name) {
        create(
                "/api/v1/namespaces",
                """
                {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "%s"}}
                """
                        .formatted(name));
    }

    /** Sends a strategic merge patch. */
    public void patch(String path, String json) {
        ControlClient.require(
                api.send("PATCH", path, "application/strategic-merge-patch+json", json),
                "PATCH " + path);
    }

    /** Waits for the duration, and returns the daemon's CPU use in percent of one core. */
    public double measureCorePercent(Duration window) throws InterruptedException {
        Duration before = process.cpuTime();
        Thread.sleep(window);
        return 100.0 * process.cpuTime().minus(before).toMillis() / window.toMillis();
    }

    /** Returns once the daemon has used less than a third of a core for three seconds. */
    public void awaitIdle() throws InterruptedException {
        for (int window = 0; measureCorePercent(Duration.ofSeconds(3)) > 33; window++) {
            if (window == 100) {
                throw new IllegalStateException("the daemon is still busy after five minutes");
            }
        }
    }

    public ResidentMemory memory() throws IOException {
        return ResidentMemory.of(process.pid());
    }

    @Override
    public void close() {
        process.close();
        api.close();
    }
}

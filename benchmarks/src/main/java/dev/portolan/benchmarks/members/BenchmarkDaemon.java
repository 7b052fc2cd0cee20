package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.UserKubeconfig;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A control node with default settings in a child process, and a client for its API. */
record BenchmarkDaemon(ChildProcess process, ControlClient api) implements AutoCloseable {
    /** Returns once the API serves. The working directory must be a built checkout. */
    static BenchmarkDaemon start(Path directory) throws IOException {
        var launcher = new DaemonLauncher(directory, "bench");
        return await(launcher, launcher.start(LocalPorts.findFree(1).getFirst(), 0, ""));
    }

    /** Returns once the API of a node that has just been started serves. */
    static BenchmarkDaemon await(DaemonLauncher launcher, ChildProcess process) throws IOException {
        Path kubeconfig =
                BenchmarkPoller.until(
                        Duration.ofMinutes(2),
                        "the daemon's kubeconfig",
                        () -> {
                            process.requireAlive();
                            return Optional.of(launcher.kubeconfig())
                                    .filter(file -> file.toFile().length() > 0);
                        });
        return new BenchmarkDaemon(
                process, new ControlClient(UserKubeconfig.find(kubeconfig.toString(), Map.of())));
    }

    void create(String collection, String json) {
        ControlClient.require(
                api.send("POST", collection, "application/json", json), "POST " + collection);
    }

    ResidentMemory memory() throws IOException {
        return ResidentMemory.of(process.pid());
    }

    @Override
    public void close() {
        process.close();
        api.close();
    }
}

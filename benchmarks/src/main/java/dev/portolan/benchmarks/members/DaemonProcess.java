package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.Patience;
import dev.portolan.benchmarks.Ports;
import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.Kubeconfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One control node with default settings, started by the launcher in a process of its own. */
record DaemonProcess(ChildProcess process, ControlClient api) implements AutoCloseable {
    /** Returns once the API serves. The working directory must be a built checkout. */
    static DaemonProcess start(Path folder) throws IOException {
        Path settings =
                Files.writeString(
                        folder.resolve("portolan.yaml"),
                        """
                        node: {name: bench, dataDir: "%1$s/data"}
                        control: {raft: "127.0.0.1:%2$d"}
                        api: {listen: "127.0.0.1:0", pki: "%1$s/pki"}
                        grpc: {listen: "127.0.0.1:0"}
                        dns: {listen: "127.0.0.1:0", health: "127.0.0.1:0", ready: "127.0.0.1:0", metrics: "127.0.0.1:0"}
                        """
                                .formatted(folder, Ports.free(1).getFirst()));
        var process =
                ChildProcess.start(
                        "daemon",
                        List.of(
                                "env",
                                "PORTOLAN_BUILD=never",
                                "./portolan",
                                "daemon",
                                "--config",
                                settings.toString()),
                        folder);
        Path kubeconfig =
                Patience.until(
                        Duration.ofMinutes(2),
                        "the daemon's kubeconfig",
                        () -> {
                            process.check();
                            return Optional.of(folder.resolve("data/admin.kubeconfig"))
                                    .filter(file -> file.toFile().length() > 0);
                        });
        return new DaemonProcess(
                process, new ControlClient(Kubeconfig.find(kubeconfig.toString(), Map.of())));
    }

    void create(String collection, String json) {
        ControlClient.require(
                api.send("POST", collection, "application/json", json), "POST " + collection);
    }

    /** Reads the resident set size from Linux's {@code /proc}. */
    double residentMebibytes() throws IOException {
        return residentMebibytes(process.pid());
    }

    static double residentMebibytes(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        process.close();
        api.close();
    }
}

package dev.portolan.benchmarks;

import com.google.common.collect.Lists;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A launcher of one control node on loopback, through {@code ./portolan daemon}. The working
 * directory must be a built checkout.
 *
 * @param directory holds the node's settings, data and log, and the certificate authority that all
 *     nodes share
 */
public record DaemonLauncher(Path directory, String node) {
    /** Settings that lift the storage quotas, for benchmarks that create objects at full speed. */
    public static final String LARGE_STORAGE =
            "storage: {namespace: {objects: 10000000, megabytes: 4000}, total: {objects: 10000000,"
                    + " megabytes: 4000}}";

    /**
     * Starts the process and returns at once.
     *
     * @param apiPort 0 for any free port
     * @param peers the entries of {@code control.peers} in YAML flow style; empty for a single node
     */
    public ChildProcess start(int raftPort, int apiPort, String peers) throws IOException {
        return start(
                apiPort,
                "control: {raft: \"127.0.0.1:%d\", peers: [%s]}".formatted(raftPort, peers));
    }

    /**
     * Starts a single node on the embedded engine and returns at once.
     *
     * @param moreSettings further top-level settings in YAML
     */
    public ChildProcess startAlone(String moreSettings) throws IOException {
        return start(
                0,
                "control: {raft: \"127.0.0.1:%d\"}\n%s"
                        .formatted(LocalPorts.findFree(1).getFirst(), moreSettings));
    }

    /**
     * Starts a node that waits to be added to the cluster of a running one, and returns at once.
     */
    public ChildProcess startJoining(int raftPort, String peer, String peerAddress)
            throws IOException {
        return start(
                0,
                """
                control: {raft: "127.0.0.1:%d", join: true, peers: [{name: %s, address: "127.0.0.1:%1$d"}, {name: %s, address: "%s"}]}
                """
                        .formatted(raftPort, node, peer, peerAddress));
    }

    /**
     * Starts a node on the etcd engine and returns at once. The first call creates the certificate
     * authority.
     *
     * @param moreSettings further top-level settings in YAML
     */
    public ChildProcess startOnEtcd(List<URI> endpoints, String moreSettings) throws IOException {
        var _ =
                CertificateAuthority.loadOrCreate(
                        directory.resolve("pki"), "portolan", InstantSource.system());
        return start(
                0,
                "control: {engine: etcd, etcd: {endpoints: %s}}\n%s"
                        .formatted(Json.mapper().valueToTree(endpoints).toString(), moreSettings));
    }

    private ChildProcess start(int apiPort, String engineSettings) throws IOException {
        Path settings =
                Files.writeString(
                        directory.resolve(node + ".yaml"),
                        """
                        node: {name: %s, dataDir: "%s"}
                        %s
                        api: {listen: "127.0.0.1:%d", pki: "%s"}
                        grpc: {listen: "127.0.0.1:0"}
                        dns: {listen: "127.0.0.1:0", health: "127.0.0.1:0", ready: "127.0.0.1:0", metrics: "127.0.0.1:0"}
                        """
                                .formatted(
                                        node,
                                        directory.resolve(node),
                                        engineSettings,
                                        apiPort,
                                        directory.resolve("pki")));
        return ChildProcess.start(
                "daemon-" + node, command("daemon", "--config", settings.toString()), directory);
    }

    /** Returns the command line that runs {@code ./portolan} without building it first. */
    public static List<String> command(String... arguments) {
        List<String> command = Lists.newArrayList("env", "PORTOLAN_BUILD=never", "./portolan");
        command.addAll(List.of(arguments));
        return command;
    }

    /**
     * Runs {@code deploy/class-archive}, so that later processes start as fast as installed ones.
     */
    public static void createClassArchive(String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(options));
        command.addFirst("deploy/class-archive");
        command.add("daemon/target/portolan.jar");
        var _ = ToolOutput.of(command);
    }

    /**
     * Removes what another suite's {@link #createClassArchive} left. A build makes none for
     * servers.
     */
    public static void deleteClassArchives() throws IOException {
        Files.deleteIfExists(Path.of("daemon/target/portolan.aot"));
        Files.deleteIfExists(Path.of("daemon/target/portolan-dns.aot"));
    }

    /** Returns the URL of the node's API, once it serves. */
    public String url() {
        return UserKubeconfig.find(kubeconfig().toString(), Map.of()).server().toString();
    }

    /** Returns the administrator's bearer token, once the API serves. */
    public String adminToken() throws IOException {
        return Files.readString(directory.resolve("pki").resolve("admin.token")).strip();
    }

    /** Returns the file that the node writes once its API serves. */
    public Path kubeconfig() {
        return directory.resolve(node, "admin.kubeconfig");
    }
}

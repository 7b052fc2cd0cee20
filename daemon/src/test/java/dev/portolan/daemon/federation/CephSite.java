package dev.portolan.daemon.federation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.model.fixture.ExternalPrograms;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real Ceph cluster from {@code scripts/lab-ceph}, in a network namespace of its own. Its servers
 * and its clients share one address, as on a member whose nodes also run the storage.
 */
final class CephSite implements AutoCloseable {
    private static final String SCRIPT = Path.of("../scripts/lab-ceph").toAbsolutePath().toString();

    /** Ceph's clients wait for ever. Ceph-CSI gives a forced promotion as long. */
    private static final String TIMEOUT = "120";

    record Result(int exitCode, String output, String errors) {
        boolean succeeded() {
            return exitCode == 0;
        }

        String require() {
            if (!succeeded()) {
                throw new IllegalStateException("a Ceph command failed: " + this);
            }
            return output;
        }
    }

    private final String namespace;
    private final Path folder;
    private final String address;

    /** Creates the namespace, or skips the test if Ceph cannot run here. */
    CephSite(Path folder, String address) {
        Stream.of(
                        "ip",
                        "timeout",
                        "ceph",
                        "ceph-mgr",
                        "ceph-mon",
                        "ceph-osd",
                        "rados",
                        "rbd",
                        "rbd-mirror")
                .forEach(ExternalPrograms::require);
        assumeTrue(
                System.getProperty("user.name").equals("root"),
                "needs root, for a network namespace");
        this.folder = folder;
        this.address = address;
        namespace = folder.getFileName() + "-" + ProcessHandle.current().pid();
        execute(Stream.of("ip", "netns", "add", namespace), new byte[0]).require();
    }

    /** Links the two sites, starts their clusters, and lets each mirror from the other. */
    static void startPeers(CephSite one, CephSite other) {
        one.ip("link add wan type veth peer name wan netns " + other.namespace);
        for (CephSite site : List.of(one, other)) {
            site.ip("address add " + site.address + "/24 dev wan");
            site.ip("link set lo up");
            site.setConnected(true);
            site.script("up", site.address);
        }
        one.script("peer", other.folder.toString());
        other.script("peer", one.folder.toString());
        one.script("mirror");
        other.script("mirror");
    }

    void setConnected(boolean connected) {
        ip("link set wan " + (connected ? "up" : "down"));
    }

    /** Runs a Ceph client against this site's cluster. Spaces separate the command's words. */
    Result run(String command) {
        return run(command, this, new byte[0]);
    }

    /** Runs a Ceph client at this site, against either site's cluster. */
    Result run(String command, CephSite cluster, byte[] input) {
        var settings = Stream.of("-c", cluster.folder.resolve("ceph.conf").toString());
        return inNamespace(Stream.concat(Stream.of(command.split(" ")), settings), input);
    }

    private void ip(String arguments) {
        inNamespace(Stream.of(("ip " + arguments).split(" ")), new byte[0]).require();
    }

    private void script(String command, String... arguments) {
        var start = Stream.of(SCRIPT, command, folder.toString());
        inNamespace(Stream.concat(start, Stream.of(arguments)), new byte[0]).require();
    }

    private Result inNamespace(Stream<String> command, byte[] input) {
        var prefix = Stream.of("timeout", TIMEOUT, "ip", "netns", "exec", namespace);
        return execute(Stream.concat(prefix, command), input);
    }

    private static Result execute(Stream<String> command, byte[] input) {
        try {
            // Ceph makes its error stream non-blocking, so the output cannot share that pipe.
            Process process = new ProcessBuilder(command.toList()).start();
            try (OutputStream stream = process.getOutputStream()) {
                stream.write(input);
            }
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String errors =
                    new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.onExit().join().exitValue(), output, errors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        // The cluster may never have started.
        var _ = execute(Stream.of(SCRIPT, "down", folder.toString()), new byte[0]);
        execute(Stream.of("ip", "netns", "delete", namespace), new byte[0]).require();
    }
}

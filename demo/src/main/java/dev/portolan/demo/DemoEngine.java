package dev.portolan.demo;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.ClientException;
import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.config.PortolanConfig.Etcd;
import dev.portolan.control.engines.LocalEtcdCluster;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The engine of the demo's control nodes, with the etcd cluster that the demo runs for it. */
record DemoEngine(Engine engine, Optional<Etcd> etcd) {
    private static final int ETCD_MEMBERS = 3;

    /** Starts the processes that the engine needs, and registers them with {@code lifecycle}. */
    static DemoEngine start(
            Engine engine, DemoFiles files, DemoNarrator narrator, ComponentLifecycle lifecycle) {
        if (engine != Engine.ETCD) {
            return new DemoEngine(engine, Optional.empty());
        }
        Path program = findEtcd(System.getenv().getOrDefault("PATH", ""));
        narrator.printStep("starting " + ETCD_MEMBERS + " processes of " + program);
        LocalEtcdCluster cluster =
                lifecycle.add("etcd", LocalEtcdCluster.start(program, ETCD_MEMBERS, files.etcd()));
        cluster.endpoints().forEach(endpoint -> narrator.printDetail(endpoint.toString()));
        return new DemoEngine(
                engine,
                Optional.of(new Etcd(cluster.endpoints(), Etcd.DEFAULT_PREFIX, Optional.empty())));
    }

    static Path findEtcd(String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .map(directory -> Path.of(directory, "etcd").toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() ->
                        new ClientException(
                                "--engine etcd needs the program etcd on the PATH. Install it"
                                        + " (Debian, Ubuntu: apt install etcd-server; macOS: brew"
                                        + " install etcd), or leave out --engine"));
    }
}

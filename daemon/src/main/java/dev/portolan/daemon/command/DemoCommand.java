package dev.portolan.daemon.command;

import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.node.InProcessNodes;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.demo.DemoOptions;
import dev.portolan.demo.DemoRunner;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;

/** {@code portolan demo}: runs a complete simulated federation in one process. */
@Command(
        name = "demo",
        description =
                "Runs a federation of simulated clusters in this process, and deploys a sample shop"
                        + " to it.")
public final class DemoCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "The number of control nodes, 1 or 3 (default: ${DEFAULT-VALUE}).")
    private int nodes = 1;

    @Option(
            names = "--engine",
            paramLabel = "NAME",
            description =
                    "The engine that replicates the state: embedded, etcd or atomix (default:"
                            + " ${DEFAULT-VALUE}). For etcd, the demo starts three etcd processes.")
    private PortolanConfig.Engine engine = PortolanConfig.Engine.EMBEDDED;

    @Option(
            names = "--story",
            description =
                    "Runs a scripted outage, checks each step, and exits. Exits with 1 if a check"
                            + " fails.")
    private boolean story;

    @Option(
            names = "--manifests",
            paramLabel = "DIR",
            description = "The directory of manifests to apply (default: ${DEFAULT-VALUE}).")
    private Path manifests = Path.of("deploy", "demo");

    @Override
    public Integer call() throws Exception {
        DemoOptions options = new DemoOptions(nodes, engine, story, manifests);
        return DemoRunner.run(
                        options,
                        () -> new InProcessNodes(PortolanNode.LoopTiming.DEMO),
                        spec.commandLine().getOut(),
                        InstantSource.system())
                ? 0
                : 1;
    }
}

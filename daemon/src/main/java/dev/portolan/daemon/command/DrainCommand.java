package dev.portolan.daemon.command;

import dev.portolan.api.grpc.v1.DrainRequest;
import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.Kubeconfig;
import dev.portolan.daemon.client.PlacementClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.concurrent.Callable;

/** {@code portolan drain aws-frankfurt}: has all work leave a cluster, and waits until it has. */
@Command(
        name = "drain",
        description =
                "Has all work leave a cluster and keeps new work away, as before maintenance; waits"
                        + " until nothing is left there.")
public final class DrainCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @Mixin private ServerOptions server;

    @Parameters(paramLabel = "CLUSTER", description = "The member.")
    private String cluster;

    @Option(names = "--undo", description = "Lets work come again.")
    private boolean undo;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "How long to wait (default: ${DEFAULT-VALUE}); work goes on leaving after"
                            + " that.")
    private int timeout = 600;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        Kubeconfig config = server.kubeconfig();
        try (PlacementClient placing = new PlacementClient(config, server.port())) {
            var _ =
                    placing.drain(
                            DrainRequest.newBuilder().setCluster(cluster).setUndo(undo).build());
            if (undo) {
                out.println(cluster + " takes work again");
                out.flush();
                return 0;
            }
            try (ControlClient control = new ControlClient(config)) {
                boolean empty = new DrainWait(cluster, timeout).await(control, placing, out);
                out.println("`portolan drain --undo " + cluster + "` fills it again");
                out.flush();
                return empty ? 0 : 1;
            }
        }
    }
}

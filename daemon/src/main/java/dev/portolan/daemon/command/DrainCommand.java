package dev.portolan.daemon.command;

import dev.portolan.api.grpc.v1.DrainRequest;
import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.PlacementClient;
import dev.portolan.daemon.client.UserKubeconfig;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.concurrent.Callable;

/**
 * {@code portolan drain CLUSTER}: moves all workloads off a member cluster and waits until it is
 * empty.
 */
@Command(
        name = "drain",
        description =
                "Marks a member cluster unschedulable, moves its workloads elsewhere, and waits"
                        + " until it is empty. Exits with 1 if workloads remain.")
public final class DrainCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @Mixin private ControlAccessOptions server;

    @Parameters(paramLabel = "CLUSTER", description = "The member cluster to drain.")
    private String cluster;

    @Option(names = "--undo", description = "Makes the cluster schedulable again.")
    private boolean undo;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "The time to wait (default: ${DEFAULT-VALUE}). The drain continues after a"
                            + " timeout.")
    private int timeoutSeconds = 600;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        UserKubeconfig config = server.kubeconfig();
        try (PlacementClient placementClient = new PlacementClient(config, server.grpcPort())) {
            var _ =
                    placementClient.drain(
                            DrainRequest.newBuilder().setCluster(cluster).setUndo(undo).build());
            if (undo) {
                out.println(cluster + " is schedulable again");
                out.flush();
                return 0;
            }
            try (ControlClient control = new ControlClient(config)) {
                boolean empty =
                        new DrainWaiter(cluster, timeoutSeconds)
                                .await(control, placementClient, out);
                out.println(
                        "to make it schedulable again, run `portolan drain --undo "
                                + cluster
                                + "`");
                out.flush();
                return empty ? 0 : 1;
            }
        }
    }
}

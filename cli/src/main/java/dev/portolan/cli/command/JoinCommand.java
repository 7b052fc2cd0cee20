package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.cli.join.JoinOptions;
import dev.portolan.cli.join.MemberJoin;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** {@code portolan join NAME --member-kubeconfig FILE}: makes a Kubernetes cluster a member. */
@Command(
        name = "join",
        sortOptions = false,
        description =
                "Adds a Kubernetes cluster to the federation, and waits until it is Ready. Run it"
                        + " again to finish, repair or upgrade a member.")
public final class JoinCommand implements Callable<Integer> {
    /** The parts that a dry run can print. */
    enum Part {
        MEMBER,
        CONTROL,
        VALUES
    }

    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;

    @Mixin private MemberAccessOptions access;
    @Mixin private JoinOptions options;

    @Parameters(paramLabel = "NAME", description = "The member's name, a DNS label.")
    private ClusterName name;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "The time to wait for the member (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 300;

    @Option(names = "--dry-run", description = "Prints the objects instead of applying them.")
    private boolean dryRun;

    @Option(
            names = "--only",
            paramLabel = "member|control|values",
            description =
                    "Limits a dry run to the objects of one cluster, or prints the values for the"
                            + " agent's Helm chart.")
    private Optional<Part> only = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
        if (!dryRun && only.isPresent()) {
            throw new ClientException("--only needs --dry-run");
        }

        UserKubeconfig config = server.kubeconfig();
        try (var control = new ControlClient(config);
                ClusterClient cluster =
                        access.open(name)
                                .orElseThrow(() ->
                                        new ClientException(
                                                "specify the cluster's kubeconfig with"
                                                        + " --member-kubeconfig FILE"))) {
            var join = new MemberJoin(new MemberRegistry(control), config, cluster, options);
            if (dryRun) {
                output.printManifests(
                        only.map(List::of).orElse(List.of(Part.MEMBER, Part.CONTROL)).stream()
                                .map(part ->
                                        switch (part) {
                                            case MEMBER -> join.memberYaml();
                                            case CONTROL -> join.controlYaml();
                                            case VALUES -> join.valuesYaml();
                                        })
                                .toList());
            } else {
                change.beginSteps("run `portolan status`; to finish, run the same command again");
                join.run(Duration.ofSeconds(timeoutSeconds), output::progress);
                output.print(Map.of("joined", name.value()), "");
            }
        } catch (MemberException e) {
            throw new ClientException(
                    FailureReporter.reasonOf(e),
                    e.getMessage()
                            + "; check that --member-kubeconfig reaches the cluster as an"
                            + " administrator, and run the same command again");
        }

        return 0;
    }
}

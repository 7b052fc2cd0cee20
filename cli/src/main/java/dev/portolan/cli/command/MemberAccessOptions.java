package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;

import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.Optional;

/** The options that give the command line the user's own access to a member cluster. */
final class MemberAccessOptions {
    @Option(
            names = "--member-kubeconfig",
            paramLabel = "FILE",
            description =
                    "An administrator's kubeconfig for the member. Its credentials are not stored.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--member-context",
            paramLabel = "NAME",
            description = "The context in that file (default: the current one).")
    private Optional<String> context = Optional.empty();

    boolean isGiven() {
        return file.isPresent();
    }

    /** Returns a client for the caller to close; empty if no kubeconfig is given. */
    Optional<ClusterClient> open(ClusterName member) {
        return file.map(path -> ClusterClient.fromKubeconfig(member, path, context));
    }

    /**
     * Falls back to the control cluster's credentials. A user who may read the member's Secret has
     * its rights already.
     */
    ClusterClient open(MemberRegistry registry, MemberCluster member) {
        Optional<ClusterClient> own = open(member.name());
        try {
            return own.or(() -> registry.open(member))
                    .orElseThrow(() ->
                            new ClientException(
                                    "the control cluster has no credentials that this command can"
                                            + " use"));
        } catch (ClientException e) {
            throw new ClientException(
                    e.reason(),
                    e.getMessage()
                            + "; give your own access to "
                            + member.name()
                            + " with --member-kubeconfig");
        }
    }
}

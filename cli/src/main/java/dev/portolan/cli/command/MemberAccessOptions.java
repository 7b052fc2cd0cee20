package dev.portolan.cli.command;

import dev.portolan.cli.join.ClusterClient;
import dev.portolan.model.cluster.ClusterName;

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
}

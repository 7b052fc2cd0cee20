package dev.portolan.daemon.command;

import dev.portolan.daemon.client.UserKubeconfig;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options that select a control cluster and the credentials for it. Subcommands inherit them.
 */
final class ControlAccessOptions {
    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "The control cluster's kubeconfig (default: the KUBECONFIG variable, then"
                            + " ~/.kube/config).")
    private String kubeconfig = "";

    @Option(
            names = "--context",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "The kubeconfig context to use (default: the current one).")
    private String context = "";

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            scope = ScopeType.INHERIT,
            description = "The port of the control node's gRPC API (default: ${DEFAULT-VALUE}).")
    private int grpcPort = 8444;

    /**
     * Loads the selected kubeconfig.
     *
     * @throws dev.portolan.daemon.client.ClientException if it is missing or unreadable
     */
    UserKubeconfig kubeconfig() {
        return UserKubeconfig.find(kubeconfig, context, System.getenv());
    }

    /** Returns the port of the gRPC API. The host is that of the kubeconfig's server. */
    int grpcPort() {
        return grpcPort;
    }
}

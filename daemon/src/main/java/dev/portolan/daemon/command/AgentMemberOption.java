package dev.portolan.daemon.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.model.cluster.ClusterName;

import picocli.CommandLine.Option;

/** The {@code --member} option of the agents, which run in a member's pods. */
final class AgentMemberOption {
    @Option(
            names = "--member",
            required = true,
            paramLabel = "NAME",
            description = "The name of this cluster in the federation.")
    private ClusterName name;

    ClusterName name() {
        return name;
    }

    /** Throws a {@link ClientException} outside a pod, with the command that installs the agent. */
    void requirePod(String agent, String joinCommand) {
        if (System.getenv("KUBERNETES_SERVICE_HOST") == null) {
            throw new ClientException(
                    "%s must run in a pod of a member cluster; install it with `%s`"
                            .formatted(agent, joinCommand));
        }
    }
}

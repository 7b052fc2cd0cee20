package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.resource.Namespace;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The argument {@code KIND/NAME} and the option {@code --namespace}, which name one workload. */
final class WorkloadArgument {
    @Parameters(
            paramLabel = "KIND/NAME",
            description = "The workload, for example deployment/frontend.")
    private String workload;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description = "The workload's namespace (default: from the kubeconfig context).")
    private String namespace = "";

    String kind() {
        return part(0);
    }

    String name() {
        return part(1);
    }

    Namespace namespace(ControlClient control) {
        return control.namespaceOrDefault(namespace);
    }

    private String part(int index) {
        String[] parts = workload.split("/", -1);
        if (parts.length != 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
            throw new ClientException(
                    "\"" + workload + "\" is not KIND/NAME, for example deployment/frontend");
        }
        return parts[index];
    }

    @Override
    public String toString() {
        return workload;
    }
}

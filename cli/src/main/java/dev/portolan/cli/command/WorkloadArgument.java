package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KindDiscovery;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.WorkloadRef;

import org.jspecify.annotations.Nullable;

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

    private @Nullable WorkloadRef resolved;

    WorkloadRef resolve(ControlClient control) {
        if (resolved == null) {
            resolved = resolve(control, workload, namespace);
        }
        return resolved;
    }

    /**
     * Resolves {@code KIND/NAME} to a reference without an API version. A kind that is not served
     * stays as it is written, since a past revision may have had it.
     *
     * @param namespace empty for that of the kubeconfig's context
     */
    static WorkloadRef resolve(ControlClient control, String workload, String namespace) {
        String[] parts = workload.split("/", -1);
        if (parts.length != 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
            throw new ClientException(
                    "\"" + workload + "\" is not KIND/NAME, for example deployment/frontend");
        }
        KindDiscovery.Kind kind =
                new KindDiscovery(control)
                        .resolve(parts[0])
                        .orElseGet(() -> new KindDiscovery.Kind(parts[0], true));
        return new WorkloadRef(
                "",
                kind.name(),
                kind.isNamespaced() ? control.namespaceOrDefault(namespace) : Namespace.NONE,
                parts[1]);
    }

    @Override
    public String toString() {
        return workload;
    }
}

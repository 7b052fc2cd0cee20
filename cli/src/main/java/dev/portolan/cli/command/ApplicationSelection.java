package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.recovery.RecoveryClient;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.ProtectedApplication;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Optional;

/** The arguments of {@code portolan dr} that select one application, or all on a member. */
final class ApplicationSelection {
    @Parameters(arity = "0..1", paramLabel = "APP", description = "The ProtectedApplication.")
    private String name = "";

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description =
                    "The namespace (default: with APP, from the kubeconfig context; otherwise"
                            + " all).")
    private String namespace = "";

    @Option(
            names = "--from",
            paramLabel = "MEMBER",
            description = "Selects every application whose primary is this member.")
    private @Nullable ClusterName from;

    /** Returns the selected applications; all of them if neither a name nor a member is given. */
    List<ProtectedApplication> find(ControlClient control) {
        var client = new RecoveryClient(control);
        List<ProtectedApplication> found =
                name.isEmpty()
                        ? client.applications(Namespace.of(namespace))
                        : List.of(client.application(control.namespaceOrDefault(namespace), name));
        return found.stream()
                .filter(application ->
                        from == null || application.status().primary().equals(Optional.of(from)))
                .toList();
    }

    /** Like {@link #find}, but requires a name or a member, and at least one match. */
    List<ProtectedApplication> require(ControlClient control) {
        if (name.isEmpty() && from == null) {
            throw new ClientException(
                    "name an application, or select all on a member with --from MEMBER");
        }
        List<ProtectedApplication> found = find(control);
        if (found.isEmpty()) {
            throw new ClientException(
                    from
                            + " is not the primary of "
                            + (name.isEmpty() ? "any application" : name)
                            + "; see `portolan dr status`");
        }
        return found;
    }
}

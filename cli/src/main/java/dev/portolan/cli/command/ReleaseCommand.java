package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.release.ReleaseRecord;
import dev.portolan.cli.release.ReleaseStatus;
import dev.portolan.model.resource.Namespace;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

import java.util.concurrent.Callable;

/** {@code portolan release}: inspects the Helm releases of the control cluster. */
@Command(
        name = "release",
        description = "Inspects Helm releases.",
        subcommands = ReleaseCommand.Status.class)
public final class ReleaseCommand {
    @Mixin private OutputOptions output;
    @Mixin private ControlAccessOptions server;

    /** {@code portolan release status RELEASE}. */
    @Command(
            name = "status",
            description =
                    "Shows which objects of a Helm release have not arrived in their members or are"
                            + " not ready, and why. Exits with 1 if there are any.")
    static final class Status implements Callable<Integer> {
        @ParentCommand private ReleaseCommand release;

        @Parameters(paramLabel = "RELEASE", description = "The name of the release.")
        private String name;

        @Option(
                names = {"-n", "--namespace"},
                paramLabel = "NAMESPACE",
                description = "The release's namespace (default: from the kubeconfig context).")
        private String namespace = "";

        @Override
        public Integer call() {
            try (ControlClient client = release.server.connect()) {
                Namespace in = client.namespaceOrDefault(namespace);
                ReleaseRecord found =
                        ReleaseRecord.find(client, in, name)
                                .orElseThrow(() ->
                                        new ClientException(
                                                "namespace %s has no Helm release %s; see `helm list --all-namespaces`"
                                                        .formatted(in, name)));
                ReleaseStatus status = ReleaseStatus.read(client, in, found);
                release.output.print(status, status.text());
                return (status.problems().isEmpty() ? ExitCode.SUCCESS : ExitCode.FAILURE).value();
            }
        }
    }
}

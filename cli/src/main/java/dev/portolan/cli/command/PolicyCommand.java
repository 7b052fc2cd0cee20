package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KindDiscovery;
import dev.portolan.cli.client.ManifestFiles;
import dev.portolan.cli.release.PolicySuggestion;
import dev.portolan.cli.release.ReleaseRecord;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** {@code portolan policy}: helps to write placement policies. */
@Command(
        name = "policy",
        description = "Helps to write placement policies.",
        subcommands = PolicyCommand.Suggest.class)
public final class PolicyCommand {
    @Mixin private OutputOptions output;
    @Mixin private ControlAccessOptions server;

    /** {@code portolan policy suggest RELEASE}. */
    @Command(
            name = "suggest",
            description =
                    "Prints one policy that selects a Helm release or a folder of manifests."
                            + " Changes nothing.")
    static final class Suggest implements Callable<Integer> {
        @ParentCommand private PolicyCommand policy;

        @Parameters(
                paramLabel = "RELEASE",
                arity = "0..1",
                description =
                        "The name of a Helm release. If it is not installed yet, pipe the output of"
                                + " `helm template --include-crds` to -f -.")
        private Optional<String> release = Optional.empty();

        @Option(
                names = {"-f", "--filename"},
                paramLabel = "FILE",
                description =
                        "A file with manifests, a directory of such files, or - for standard input."
                                + " Repeatable.")
        private List<Path> files = new ArrayList<>();

        @Option(
                names = {"-R", "--recursive"},
                description = "Also reads the subdirectories of a directory.")
        private boolean recursive;

        @Option(
                names = {"-n", "--namespace"},
                paramLabel = "NAMESPACE",
                description =
                        "The namespace of the release, and of manifests that name none (default:"
                                + " from the kubeconfig context).")
        private String namespace = "";

        @Override
        public Integer call() throws IOException {
            if (release.isEmpty() && files.isEmpty()) {
                throw new ClientException("name a Helm release, or manifests with -f");
            }
            try (ControlClient client = policy.server.connect()) {
                Namespace in = client.namespaceOrDefault(namespace);
                List<Document> manifests =
                        files.isEmpty()
                                ? installed(client, in, release.orElseThrow())
                                : ManifestFiles.read(files, recursive);
                var kinds = new KindDiscovery(client);
                policy.output.printManifests(
                        List.of(
                                new PolicySuggestion(
                                                release, in, manifest -> kinds.keyOf(manifest, in))
                                        .suggest(manifests)));
                return 0;
            }
        }

        private List<Document> installed(ControlClient client, Namespace in, String name) {
            Optional<ReleaseRecord> found = ReleaseRecord.find(client, in, name);
            if (found.isEmpty()) {
                policy.output.printProblems(
                        "warning: namespace %s has no release %s yet, so the policy is not checked against its objects"
                                .formatted(in, name));
            }
            return found.map(ReleaseRecord::manifests).orElse(List.of());
        }
    }
}

package dev.portolan.cli.client;

import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A reader of the manifests that {@code --filename} names. */
public final class ManifestFiles {
    private static final Path STANDARD_INPUT = Path.of("-");

    private ManifestFiles() {}

    /**
     * Reads files, directories, and {@code -} for standard input.
     *
     * @throws ClientException if they hold no manifest
     */
    public static List<Document> read(List<Path> arguments, boolean recursive) throws IOException {
        List<Document> manifests = new ArrayList<>();
        for (Path argument : arguments) {
            for (Path file : filesOf(argument, recursive)) {
                manifests.addAll(
                        parse(
                                file.toString(),
                                InputFile.read(
                                        file.equals(STANDARD_INPUT)
                                                ? Path.of("/dev/stdin")
                                                : file)));
            }
        }
        if (manifests.isEmpty()) {
            throw new ClientException("found no manifest in " + arguments);
        }
        return manifests;
    }

    /** Parses YAML documents, and replaces each List with its items. */
    public static List<Document> parse(String where, String yaml) {
        return KubectlApply.read(where, yaml).stream()
                .flatMap(manifest ->
                        manifest.kind().endsWith("List") && manifest.has("items")
                                ? manifest.items("items").stream()
                                        .flatMap(item ->
                                                KubectlApply.read(where, item.toString()).stream())
                                : Stream.of(manifest))
                .toList();
    }

    /** Returns the files of a directory that kubectl would read, in its order. */
    private static List<Path> filesOf(Path argument, boolean recursive) throws IOException {
        if (!Files.isDirectory(argument)) {
            return List.of(argument);
        }
        if (Files.exists(argument.resolve("Chart.yaml"))) {
            throw new ClientException(
                    argument
                            + " is a Helm chart; pipe the output of `helm template --include-crds`"
                            + " to -f -");
        }
        try (Stream<Path> found = Files.walk(argument, recursive ? Integer.MAX_VALUE : 1)) {
            return found.filter(file ->
                            Files.isRegularFile(file)
                                    && file.toString().matches(".*\\.(ya?ml|json)"))
                    .sorted()
                    .toList();
        }
    }
}

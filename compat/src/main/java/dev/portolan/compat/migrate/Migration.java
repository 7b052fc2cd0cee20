package dev.portolan.compat.migrate;

import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One run of {@code portolan migrate}: the manifests of a directory, and the objects and findings
 * that a translator makes of them. Not thread-safe.
 */
public final class Migration {
    private static final int MAX_FILES = 10_000;
    private static final Pattern MANIFEST_FILE = Pattern.compile("(?i).*\\.(ya?ml|json)");

    /** The kinds that others need, in the order of creation. */
    private static final List<String> FIRST_KINDS =
            List.of(
                    "Namespace",
                    "CustomResourceDefinition",
                    OverridePolicy.CLUSTER_KIND,
                    OverridePolicy.KIND);

    private final NavigableSet<Finding> findings = new TreeSet<>(Finding.ORDER);
    private final Map<Identity, SourceField> sources = new LinkedHashMap<>();
    private final Map<Identity, Output> outputs = new LinkedHashMap<>();

    private record Identity(String group, String kind, Namespace namespace, String name) {
        static Identity of(Document object) {
            return new Identity(
                    ResourceType.groupOf(object.apiVersion()),
                    object.kind(),
                    object.namespace(),
                    object.name());
        }
    }

    private record Output(Document object, SourceField source) {}

    /**
     * The outcome of a migration.
     *
     * @param objects the native objects, in an order in which they can be applied
     * @param findings sorted by file and line
     */
    public record Result(List<Document> objects, List<Finding> findings) {
        public long count(Finding.Severity severity) {
            return findings.stream().filter(finding -> finding.severity() == severity).count();
        }
    }

    /** The source of a file's text. It bounds the size. */
    @FunctionalInterface
    public interface TextReader {
        String read(Path file) throws IOException;
    }

    private Migration() {}

    /**
     * Translates the YAML and JSON files below a directory, except hidden ones, or one file.
     *
     * @param translator reads the {@link #sources}, and adds the native objects
     * @throws MigrationException if there is no manifest, or there are too many
     */
    public static Result run(Path directory, TextReader reader, Consumer<Migration> translator)
            throws IOException {
        var migration = new Migration();
        var parser = new ManifestParser(migration.findings::add);
        for (Path file : filesBelow(directory)) {
            parser.parse(file.toString(), reader.read(file));
        }
        parser.manifests().forEach(migration::addSource);
        translator.accept(migration);
        return migration.finish();
    }

    private static List<Path> filesBelow(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of(directory);
        }
        Path root = directory.toRealPath();
        try (Stream<Path> paths = Files.walk(root)) {
            List<Path> files =
                    paths.map(root::relativize)
                            .filter(path ->
                                    MANIFEST_FILE.matcher(path.toString()).matches()
                                            && !("/" + path).contains("/."))
                            .map(directory::resolve)
                            .filter(Files::isRegularFile)
                            .limit(MAX_FILES + 1)
                            .sorted()
                            .toList();
            if (files.isEmpty() || files.size() > MAX_FILES) {
                throw new MigrationException(
                        "%s must hold between 1 and %d files named *.yaml, *.yml or *.json"
                                .formatted(directory, MAX_FILES));
            }
            return files;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** As with {@code kubectl apply}, the last definition of an object wins. */
    private void addSource(Manifest manifest) {
        SourceField source = SourceField.rootOf(manifest, findings::add);
        if (manifest.object().kind().equals("Kustomization")) {
            source.lost("is not evaluated; migrate the output of `kubectl kustomize` instead");
        } else if (manifest.object().name().isEmpty()) {
            source.lost("is skipped, because it lacks metadata.name");
        } else {
            SourceField earlier = sources.put(Identity.of(manifest.object()), source);
            if (earlier != null && !earlier.object().equals(manifest.object())) {
                earlier.lost(
                        "is replaced by the object of the same name at " + manifest.location());
            }
        }
    }

    /** Returns the root of each object. Every field that stays unread becomes a finding. */
    public List<SourceField> sources() {
        return List.copyOf(sources.values());
    }

    /** Adds a native object. It replaces an earlier one of the same name. */
    public void add(Document object, SourceField source) {
        Output earlier = outputs.put(Identity.of(object), new Output(object, source));
        if (earlier != null && !earlier.object().equals(object)) {
            earlier.source()
                    .lost(
                            "%s %s is replaced by the one from %s"
                                    .formatted(
                                            object.kind(),
                                            object.name(),
                                            source.manifest().location()));
        }
    }

    /** Adds an object that needs no translation, without the fields that a server has set. */
    public void passThrough(SourceField source) {
        add(ExportedObjects.clean(source), source);
    }

    private Result finish() {
        sources.values().forEach(SourceField::reportUnread);
        var check = new OutputCheck(outputs.values().stream().map(Output::object).toList());
        outputs.values()
                .forEach(output ->
                        findings.addAll(
                                check.findings(output.object(), output.source().manifest())));
        return new Result(
                outputs.values().stream()
                        .map(Output::object)
                        .sorted(Comparator.comparingInt(Migration::tier))
                        .toList(),
                List.copyOf(findings));
    }

    private static int tier(Document object) {
        int index = FIRST_KINDS.indexOf(object.kind());
        return index < 0 ? FIRST_KINDS.size() : index;
    }
}

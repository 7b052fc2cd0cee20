package dev.portolan.cli.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.join.ManifestYaml;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The {@code --output} option, and the only way for a command to write to standard output. With
 * JSON or YAML, standard output holds the result and nothing else. Subcommands inherit the option.
 */
public final class OutputOptions {
    public enum Format {
        TEXT,
        JSON,
        YAML
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            completionCandidates = FormatNames.class,
            description = "The output format: ${COMPLETION-CANDIDATES} (default: text).")
    private Format format = Format.TEXT;

    /** The formats in lower case, for help and shell completion. */
    static final class FormatNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("text", "json", "yaml").iterator();
        }
    }

    /**
     * Prints the command's result. Call it once.
     *
     * @param document a record, map or tree that Jackson writes as an object
     * @param text the same for people; may be empty if the progress has said it all
     */
    public void print(Object document, String text) {
        String result =
                switch (format) {
                    case TEXT -> text;
                    case JSON -> tree(document).toPrettyString();
                    case YAML ->
                            new ManifestYaml("", List.of(Document.wrap(tree(document)))).text();
                };
        if (!result.isEmpty()) {
            println(spec.commandLine().getOut(), result.stripTrailing());
        }
    }

    /**
     * Prints a result for {@code kubectl apply -f}: commented YAML documents, or JSON with a List
     * around several objects.
     */
    void printManifests(List<ManifestYaml> manifests) {
        if (format == Format.JSON) {
            manifests.forEach(part -> progress(part.comment()));
            var items =
                    manifests.stream()
                            .flatMap(part -> part.objects().stream())
                            .map(Document::node)
                            .toList();
            print(
                    items.size() == 1
                            ? items.getFirst()
                            : Map.of("apiVersion", "v1", "kind", "List", "items", items),
                    "");
        } else {
            manifests.forEach(
                    part -> println(spec.commandLine().getOut(), part.text().stripTrailing()));
        }
    }

    /** Prints a line that is not part of the result. */
    void progress(String line) {
        println(progressWriter(), line);
    }

    /** Returns the stream for progress and prompts: standard error, unless the format is text. */
    PrintWriter progressWriter() {
        return format == Format.TEXT ? spec.commandLine().getOut() : spec.commandLine().getErr();
    }

    /** Prints the findings of a failed check on standard error. */
    public void printProblems(String lines) {
        println(spec.commandLine().getErr(), lines);
    }

    /** Keeps empty lists, which the shared mapper omits, so that a script can iterate over them. */
    private static ObjectNode tree(Object document) {
        return Json.mapper()
                .copy()
                .setDefaultPropertyInclusion(JsonInclude.Include.NON_ABSENT)
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .valueToTree(document);
    }

    private static void println(PrintWriter writer, String text) {
        writer.println(text);
        writer.flush();
    }
}

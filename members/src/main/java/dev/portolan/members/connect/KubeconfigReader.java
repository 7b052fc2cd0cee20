package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Json;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.parser.ParserException;
import org.yaml.snakeyaml.scanner.ScannerException;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses and merges kubeconfigs as kubectl does: the first source that sets the current context, or
 * defines a name, wins. The reader opens no file and runs no program. Errors are {@link
 * IllegalArgumentException}s that name the source and quote no credential. Not thread-safe.
 *
 * <p>The loader of fabric8 8.0 is not used: it runs exec plugins, ignores {@code tokenFile}, and
 * falls back to the current context if the requested one is missing.
 */
public final class KubeconfigReader {
    private static final int MAX_VALUES = 500_000;
    private static final int MAX_DEPTH = 50;

    private final Map<String, JsonNode> sources = new LinkedHashMap<>();

    /** One named cluster, user or context. */
    public record Section(String source, String kind, String name, JsonNode fields) {
        /** Returns a field's text; empty if it is absent or not a scalar. */
        public String text(String field) {
            return fields.path(field).asText("");
        }

        /** Omits the fields, which hold credentials. */
        @Override
        public String toString() {
            return source + ": " + kind + " \"" + name + "\"";
        }
    }

    /** Adds a kubeconfig in YAML or JSON; {@code source} names it in errors. */
    public KubeconfigReader add(String source, String text) {
        Object content = load(source, text);
        if (content != null && !(content instanceof Map)) {
            throw new IllegalArgumentException(
                    source
                            + " is not a kubeconfig: must be a mapping with clusters, users and"
                            + " contexts");
        }
        if (remainingValues(content, MAX_VALUES, 0) < 0) {
            throw new IllegalArgumentException(
                    source + " is too large once its aliases are expanded");
        }
        JsonNode root = Json.mapper().valueToTree(content);
        String kind = root.path("kind").asText("");
        if (!kind.isEmpty() && !kind.equals("Config")) {
            throw new IllegalArgumentException(
                    source + " is not a kubeconfig: kind is " + kind + ", not Config");
        }
        sources.putIfAbsent(source, root);
        return this;
    }

    public Optional<String> currentContext() {
        return sources.values().stream()
                .map(root -> root.path("current-context").asText(""))
                .filter(name -> !name.isEmpty())
                .findFirst();
    }

    /** Returns the names of one kind: {@code cluster}, {@code user} or {@code context}. */
    public List<String> names(String kind) {
        return sections(kind).map(Section::name).distinct().toList();
    }

    public Optional<Section> find(String kind, String name) {
        return sections(kind).filter(section -> section.name().equals(name)).findFirst();
    }

    /** Returns a section, or fails with the names that exist. */
    public Section require(String kind, String name) {
        return find(kind, name)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "%s: has no %s named \"%s\"; it has %s"
                                        .formatted(this, kind, name, names(kind))));
    }

    private Stream<Section> sections(String kind) {
        return sources.keySet().stream().flatMap(source -> sections(source, kind));
    }

    private Stream<Section> sections(String source, String kind) {
        return Objects.requireNonNull(sources.get(source))
                .path(kind + "s")
                .valueStream()
                .filter(JsonNode::isObject)
                .map(entry ->
                        new Section(source, kind, entry.path("name").asText(), entry.path(kind)));
    }

    /** Parses YAML 1.1 with anchors and merge keys, which Jackson's parser does not resolve. */
    private static @Nullable Object load(String source, String text) {
        var options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        options.setWarnOnDuplicateKeys(false);
        try {
            return new Yaml(new SafeConstructor(options))
                    .load(text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text);
        } catch (RuntimeException e) {
            // The parser's message quotes the text, which may hold a token.
            String position =
                    e instanceof MarkedYAMLException marked
                            ? ", line %d, column %d"
                                    .formatted(
                                            marked.getProblemMark().getLine() + 1,
                                            marked.getProblemMark().getColumn() + 1)
                            : "";
            throw new IllegalArgumentException(
                    source + position + " is not YAML" + syntaxProblem(e));
        }
    }

    /**
     * Returns the problem only if it names a character or a kind of token. Others may quote a
     * value.
     */
    private static String syntaxProblem(RuntimeException failure) {
        String problem =
                failure instanceof ScannerException || failure instanceof ParserException
                        ? ": " + ((MarkedYAMLException) failure).getProblem()
                        : "";
        return problem.contains("tag") ? "" : problem;
    }

    /**
     * Subtracts the values of a tree from a budget. Aliases can make a short text huge or cyclic.
     */
    private static int remainingValues(@Nullable Object node, int budget, int depth) {
        Collection<?> children =
                switch (node) {
                    case Map<?, ?> map -> List.of(map.keySet(), map.values());
                    case Collection<?> items -> items;
                    case Object[] pair -> Arrays.asList(pair);
                    case null, default -> List.of();
                };
        int remaining = depth > MAX_DEPTH ? -1 : budget - 1;
        for (var child = children.iterator(); remaining >= 0 && child.hasNext(); ) {
            remaining = remainingValues(child.next(), remaining, depth + 1);
        }
        return remaining;
    }

    /** Returns the names of the sources. */
    @Override
    public String toString() {
        return String.join(", ", sources.keySet());
    }
}

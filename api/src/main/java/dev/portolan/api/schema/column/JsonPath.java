package dev.portolan.api.schema.column;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.google.common.graph.Traverser;
import com.google.common.primitives.Doubles;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The JSONPath of printer columns: fields ({@code .a.b}, {@code .a['b.c']}), indexes, slices and
 * their unions ({@code [0]}, {@code [-1:]}, {@code [0,2]}), wildcards ({@code [*]}), recursive
 * descent ({@code ..a}) and filters ({@code [?(@.type=="Ready")]}).
 *
 * @see <a href="https://kubernetes.io/docs/reference/kubectl/jsonpath/">JSONPath support</a>
 */
public final class JsonPath {
    private static final int MAX_LENGTH = 512;
    private static final Pattern STEP =
            Pattern.compile(
                    """
                    (?<descent>\\.(?=\\.))
                    | \\.(?<field>(?:[^.\\[\\]\\\\]|\\\\.)+)
                    | \\.?\\[\\?\\((?<left>@[^=!<>()]*+)(?:(?<op>[=!<>]=|[<>])(?<right>.+?))?\\)]
                    | \\.?\\[(?<union>[^]]+)]
                    """,
                    Pattern.COMMENTS);
    private static final Pattern SLICE =
            Pattern.compile("(-?\\d+)?(:(-?\\d+)?(?::([1-9]\\d{0,8})?)?)?");

    /** Adds the matches below a node. */
    private interface Step extends BiConsumer<JsonNode, List<JsonNode>> {}

    private final List<Step> steps;

    private JsonPath(List<Step> steps) {
        this.steps = List.copyOf(steps);
    }

    /**
     * Parses a path.
     *
     * @throws IllegalArgumentException if it is malformed, too long, or has several descents
     */
    public static JsonPath parse(String text) {
        String path =
                text.startsWith("{") && text.endsWith("}")
                        ? text.substring(1, text.length() - 1)
                        : text;
        if (path.length() > MAX_LENGTH || path.indexOf("..") != path.lastIndexOf("..")) {
            throw new IllegalArgumentException("JSONPath \"" + text + "\" is too costly");
        }
        path = path.strip().replaceFirst("^[$@]", "");
        List<Step> steps = new ArrayList<>();
        Matcher matcher = STEP.matcher(path);
        int end = 0;
        while (end < path.length() && !path.substring(end).equals(".")) {
            if (!matcher.find(end) || matcher.start() != end) {
                throw new IllegalArgumentException(
                        "JSONPath \"" + text + "\": cannot read \"" + path.substring(end) + "\"");
            }
            steps.add(parseStep(matcher));
            end = matcher.end();
        }
        return new JsonPath(steps);
    }

    private static Step parseStep(Matcher step) {
        if (step.group("descent") != null) {
            return (node, matches) ->
                    Traverser.<JsonNode>forTree(parent -> parent)
                            .depthFirstPreOrder(node)
                            .forEach(matches::add);
        }
        if (step.group("left") != null) {
            Predicate<JsonNode> filter = parseFilter(step);
            return (node, matches) -> node.valueStream().filter(filter).forEach(matches::add);
        }
        String field = step.group("field");
        if (field != null) {
            return parseSelector(field.equals("*") ? field : "'" + field + "'");
        }
        List<Step> union =
                Splitter.on(',')
                        .trimResults()
                        .splitToStream(step.group("union"))
                        .map(JsonPath::parseSelector)
                        .toList();
        return (node, matches) -> {
            List<JsonNode> found = new ArrayList<>();
            union.forEach(selector -> selector.accept(node, found));
            // Repeated matches would multiply with each further union.
            Set<JsonNode> seen = Sets.newIdentityHashSet();
            found.removeIf(
                    match -> union.size() > 1 && (match.isMissingNode() || !seen.add(match)));
            matches.addAll(found);
        };
    }

    private static Step parseSelector(String text) {
        if (text.equals("*")) {
            return (node, matches) -> node.forEach(matches::add);
        }
        if (isQuoted(text)) {
            String name = text.substring(1, text.length() - 1).replace("\\", "");
            return (node, matches) -> matches.add(node.path(name));
        }
        Matcher slice = SLICE.matcher(text);
        if (!slice.matches()) {
            throw new IllegalArgumentException("invalid array index " + text);
        }
        int first = Integer.parseInt(Objects.requireNonNullElse(slice.group(1), "0"));
        Optional<Integer> last = Optional.ofNullable(slice.group(3)).map(Integer::valueOf);
        int stride = Integer.parseInt(Objects.requireNonNullElse(slice.group(4), "1"));
        boolean isIndex = slice.group(2) == null;
        return (node, matches) -> {
            int start = first < 0 ? first + node.size() : first;
            int end =
                    isIndex
                            ? start + 1
                            : last.map(i -> i < 0 ? i + node.size() : i).orElse(node.size());
            for (int i = start; start >= 0 && i < end && end <= node.size(); i += stride) {
                matches.add(node.path(i));
            }
        };
    }

    private static Predicate<JsonNode> parseFilter(Matcher step) {
        JsonPath left = parse(step.group("left"));
        String operator = step.group("op");
        if (operator == null) {
            return item -> left.first(item).isPresent();
        }
        String right = step.group("right").strip();
        String literal = isQuoted(right) ? right.substring(1, right.length() - 1) : right;
        Double number = Doubles.tryParse(right);
        return item ->
                left.first(item)
                        .map(value ->
                                number != null && value.isNumber()
                                        ? Double.compare(value.asDouble(), number)
                                        : value.asText().compareTo(literal))
                        .filter(order ->
                                order == 0
                                        ? operator.matches("[=<>]=")
                                        : operator.startsWith("!")
                                                || operator.startsWith(order < 0 ? "<" : ">"))
                        .isPresent();
    }

    private static boolean isQuoted(String text) {
        return text.matches("'.*'|\".*\"");
    }

    /** Returns the first non-null match. */
    public Optional<JsonNode> first(JsonNode root) {
        return all(root).stream().findFirst();
    }

    /** Returns all non-null matches in document order. */
    public List<JsonNode> all(JsonNode root) {
        return select(root).stream()
                .filter(node -> !node.isMissingNode() && !node.isNull())
                .toList();
    }

    /** Like {@link #all}, but keeps nulls, and a missing node for each absent field. */
    List<JsonNode> select(JsonNode root) {
        List<JsonNode> nodes = List.of(root);
        for (Step step : steps) {
            List<JsonNode> next = new ArrayList<>();
            nodes.forEach(node -> step.accept(node, next));
            nodes = next;
        }
        return nodes;
    }
}

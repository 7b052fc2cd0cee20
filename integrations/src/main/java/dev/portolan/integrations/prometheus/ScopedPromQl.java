package dev.portolan.integrations.prometheus;

import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.metrics.PrometheusServer;
import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.LabelSelector;

import java.time.Duration;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds label matchers to every selector of a PromQL expression. It writes the expression anew from
 * the tokens of a subset of the grammar, and refuses the rest. So neither a comment nor a server's
 * extension can hide a selector. Types and precedence are left to the server. Pure.
 *
 * @see <a href="https://prometheus.io/docs/prometheus/latest/querying/basics/">PromQL</a>
 */
final class ScopedPromQl {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_CHARACTERS = 1_024;

    private static final int MAX_SCOPED_CHARACTERS = 16_384;
    private static final Duration MAX_RANGE = Duration.ofDays(1);

    private static final Pattern BLANK = Pattern.compile("(?:\\s++|#[^\\n]*+)*+");
    private static final Pattern NAME = Pattern.compile("[a-zA-Z_:][\\w:]*");
    private static final Pattern LABEL = Pattern.compile("[a-zA-Z_]\\w*");
    private static final Pattern NUMBER = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");
    private static final Pattern STRING =
            Pattern.compile("([\"'])(?:\\\\[\\\\\"']|(?!\\1)[^\\\\\\p{Cntrl}])*+\\1");
    private static final Pattern RANGE = Pattern.compile("(\\d{1,6}[smhd]){1,4}");
    private static final Pattern OFFSET = Pattern.compile("(\\d{1,6}[smhdw]){1,5}");
    private static final Pattern SIGN = Pattern.compile("[-+]");
    private static final Pattern MATCH = Pattern.compile("=~|!~|!=|=");
    private static final Pattern COMPARISON = Pattern.compile("(==|!=|<=?|>=?)( +bool(?![\\w:]))?");
    private static final Pattern ARITHMETIC = Pattern.compile("[-+*/%^]");
    private static final Pattern SET_OPERATOR = keyword("and|or|unless");
    private static final Pattern VECTOR_MATCHING = keyword("on|ignoring");
    private static final Pattern GROUP_SIDE = keyword("group_left|group_right");
    private static final Pattern GROUPING = keyword("by|without");
    private static final Pattern OFFSET_KEYWORD = keyword("offset");
    private static final Pattern AGGREGATION =
            keyword("sum|avg|min|max|count|group|stddev|stdvar|topk|bottomk|quantile");

    /** The functions that read only their arguments, and cannot inflate labels. */
    private static final Pattern FUNCTION =
            Pattern.compile(
                    "(avg|min|max|sum|count|quantile|stddev|stdvar|last|present|absent)_over_time"
                            + "|histogram_(quantile|count|sum|avg|fraction)|i?rate|increase|i?delta"
                            + "|deriv|changes|resets|predict_linear|absent|scalar|vector"
                            + "|clamp(_min|_max)?|abs|ceil|floor|round|sgn|sqrt|exp|ln|log2|log10"
                            + "|time|timestamp|minute|hour|day_of_(week|month|year)|month|year");

    private final String text;
    private final String matchers;
    private final StringJoiner output = new StringJoiner(" ");
    private int position;
    private int depth;
    private boolean isFilter;
    private String lastToken = "";

    private ScopedPromQl(String text, String matchers) {
        this.text = text;
        this.matchers = matchers;
    }

    /**
     * Returns the query's expression, in which every series must also have the labels of a scope.
     *
     * @throws IllegalArgumentException with the position of what is invalid or not supported
     */
    static String of(MetricQuery query, Map<String, String> scope) {
        if (query.expression().length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "a query may have at most " + MAX_CHARACTERS + " characters");
        }
        String matchers =
                Stream.concat(
                                Stream.of(scope, query.labels().matchLabels())
                                        .flatMap(
                                                labels -> new TreeMap<>(labels).entrySet().stream())
                                        .map(label ->
                                                matcher(label.getKey(), "=", label.getValue())),
                                query.labels().matchExpressions().stream()
                                        .map(ScopedPromQl::matcher))
                        .collect(Collectors.joining(","));
        return parse(query, matchers).output.toString().strip();
    }

    /**
     * Returns true if a valid query ends by dropping the series that fail a comparison, as an
     * alert's does.
     */
    static boolean isFilter(MetricQuery query) {
        return parse(query, "").isFilter;
    }

    private static ScopedPromQl parse(MetricQuery query, String matchers) {
        var parser = new ScopedPromQl(query.expression(), matchers);
        parser.copy("");
        parser.expression();
        parser.require(parser.position == parser.text.length(), "an operator");
        return parser;
    }

    private void expression() {
        depth++;
        require(depth <= MAX_DEPTH, "fewer than " + MAX_DEPTH + " nested parentheses");
        operand();
        while (accept(COMPARISON) || accept(ARITHMETIC) || accept(SET_OPERATOR)) {
            if (depth == 1 && !ARITHMETIC.matcher(lastToken).matches()) {
                isFilter = lastToken.matches("[=!<>]+");
            }
            if (accept(VECTOR_MATCHING)) {
                labels();
                if (accept(GROUP_SIDE) && text.startsWith("(", position)) {
                    labels();
                }
            }
            operand();
        }
        depth--;
    }

    private void operand() {
        var _ = accept(SIGN);
        if (accept("(")) {
            expression();
            expect(")");
        } else if (accept(AGGREGATION)) {
            boolean isGrouped = grouping();
            arguments();
            var _ = isGrouped || grouping();
        } else if (!accept(NUMBER)) {
            require(
                    accept(NAME) || text.startsWith("{", position),
                    "a metric, a function or a number");
            if (text.startsWith("(", position)) {
                if (!FUNCTION.matcher(lastToken).matches()) {
                    throw new IllegalArgumentException(
                            "the function "
                                    + lastToken
                                    + " is not supported; use it in a recording rule");
                }
                arguments();
            } else {
                selector();
            }
        }
        refuseSubqueryAt("[");
    }

    private void refuseSubqueryAt(String token) {
        if (text.startsWith(token, position)) {
            throw new IllegalArgumentException(
                    "subqueries are not supported; use a recording rule");
        }
    }

    private void selector() {
        boolean hasBraces = accept("{");
        output.add(hasBraces ? matchers + "," : "{" + matchers + "}");
        if (output.length() > MAX_SCOPED_CHARACTERS) {
            throw new IllegalArgumentException("the query has too many selectors or labels");
        }
        if (hasBraces) {
            listUntil(
                    "}",
                    () ->
                            require(
                                    accept(LABEL) && accept(MATCH) && accept(STRING),
                                    "label=\"value\""));
        }
        if (accept("[")) {
            require(
                    accept(RANGE) && DurationParser.parse(lastToken).compareTo(MAX_RANGE) <= 0,
                    "a range of at most 1d");
            refuseSubqueryAt(":");
            expect("]");
        }
        if (accept(OFFSET_KEYWORD)) {
            require(accept(OFFSET), "a duration");
        }
    }

    private boolean grouping() {
        boolean isPresent = accept(GROUPING);
        if (isPresent) {
            labels();
        }
        return isPresent;
    }

    private void labels() {
        expect("(");
        listUntil(")", () -> require(accept(LABEL), "a label"));
    }

    private void arguments() {
        expect("(");
        listUntil(")", this::expression);
    }

    private void listUntil(String end, Runnable element) {
        while (!accept(end)) {
            element.run();
            require(accept(",") || text.startsWith(end, position), "a comma or " + end);
        }
    }

    private void expect(String token) {
        require(accept(token), token);
    }

    private boolean accept(Pattern token) {
        Matcher match = token.matcher(text).region(position, text.length());
        return match.lookingAt() && accept(match.group());
    }

    private boolean accept(String token) {
        boolean isNext = text.startsWith(token, position);
        if (isNext) {
            copy(token);
        }
        return isNext;
    }

    /** Copies the next token to the output, and skips the blanks and comments after it. */
    private void copy(String token) {
        output.add(token);
        lastToken = token;
        position += token.length();
        Matcher blank = BLANK.matcher(text).region(position, text.length());
        position = blank.lookingAt() ? blank.end() : position;
    }

    private void require(boolean condition, String expected) {
        if (!condition) {
            throw new IllegalArgumentException(
                    "expected " + expected + " at character " + (position + 1) + " of the query");
        }
    }

    private static String matcher(LabelSelector.Requirement requirement) {
        String values =
                requirement.values().stream()
                        .map(value -> value.replaceAll("\\p{Punct}", "\\\\$0"))
                        .collect(Collectors.joining("|"));
        String operator =
                switch (requirement.operator()) {
                    case In -> "=~";
                    case NotIn -> "!~";
                    case Exists -> "!=";
                    case DoesNotExist -> "=";
                };
        return matcher(requirement.key(), operator, values);
    }

    private static String matcher(String label, String operator, String value) {
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("a label's value must have no control characters");
        }
        return PrometheusServer.requireLabel(label) + operator + TextNode.valueOf(value);
    }

    private static Pattern keyword(String alternatives) {
        return Pattern.compile("(?i)(" + alternatives + ")(?![\\w:])");
    }
}

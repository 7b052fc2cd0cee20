package dev.portolan.dns.expression;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A precedence-climbing parser for expr-lang that type-checks an expression and compiles it to closures in one pass.
 */
final class Parser<C> {
    private static final int PRECEDENCE_OF_NOT = 50;
    private static final int PRECEDENCE_OF_SIGN = 90;
    private static final int PRECEDENCE_OF_EXCLAMATION = 1000;

    /**
 * The nesting limit: more than any real expression needs, and far too little to overflow the stack.
 */
    private static final int DEEPEST = 200;

    private final String text;
    private final List<Lexeme> words;
    private final Vocabulary<C> vocabulary;
    private int at;
    private int depth;

    /**
 * The number of enclosing closures. {@code #} is valid only inside one.
 */
    private int elements;

    private Parser(String text, Vocabulary<C> vocabulary) {
        this.text = text;
        this.words = Lexer.read(text);
        this.vocabulary = vocabulary;
    }

    static <C> Node<C> parse(String text, Vocabulary<C> vocabulary) {
        var parser = new Parser<>(text, vocabulary);
        Node<C> root = parser.whole();
        if (parser.current().type() != Lexeme.Type.END) {
            throw parser.unexpected();
        }
        return root;
    }

    /**
 * Parses a full expression, including the ternary operator {@code a ? b : c}.
 */
    Node<C> whole() {
        Lexeme start = current();
        Node<C> value = operation(0);
        return skip("?") ? choice(wanted(value, Kind.BOOL, start)) : value;
    }

    private Node<C> choice(Node<C> condition) {
        Node<C> yes = whole();
        expect(":");
        Node<C> no = whole();
        return Node.of(
                yes.kind() == no.kind() ? yes.kind() : Kind.ANY,
                scope -> condition.isTrue(scope) ? yes.value(scope) : no.value(scope));
    }

    /**
 * Parses operands joined by operators of at least the given precedence.
 */
    private Node<C> operation(int least) {
        if (++depth > DEEPEST) {
            throw problem("expression is nested too deeply", current());
        }
        Node<C> left = signed();
        while (true) {
            int start = at;
            boolean negated = skip("not");
            Lexeme sign = current();
            Optional<Operator> found = Operator.of(sign);
            if (found.isEmpty()
                    || found.get().precedence() < least
                    || (negated && !found.get().canBeNegated())) {
                at = start;
                depth--;
                return left;
            }
            at++;
            Operator operator = found.get();
            if (operator == Operator.PIPE) {
                left = new Calls<>(this, vocabulary).call(name(), Optional.of(left));
                continue;
            }
            Node<C> joined = joined(operator, left, operation(operator.precedenceOfRight()), sign);
            left = negated ? Node.of(Kind.BOOL, scope -> !joined.isTrue(scope)) : joined;
        }
    }

    private Node<C> joined(Operator operator, Node<C> left, Node<C> right, Lexeme sign) {
        Kind kind =
                operator.result(left.kind(), right.kind())
                        .orElseThrow(() ->
                                problem(
                                        "cannot apply %s to %s and %s"
                                                .formatted(
                                                        operator.sign(), left.kind(), right.kind()),
                                        sign));
        if (operator == Operator.MATCHES && right.constant().isPresent()) {
            return matching(left, right.constant().get(), sign);
        }
        return switch (operator) {
            case OR -> Node.of(kind, scope -> left.isTrue(scope) || right.isTrue(scope));
            case AND -> Node.of(kind, scope -> left.isTrue(scope) && right.isTrue(scope));
            case OR_ELSE ->
                    Node.of(
                            kind,
                            scope -> {
                                Object value = left.value(scope);
                                return value == Nil.NIL ? right.value(scope) : value;
                            });
            default ->
                    Node.of(kind, scope -> operator.apply(left.value(scope), right.value(scope)));
        };
    }

    private Node<C> matching(Node<C> left, Object constant, Lexeme sign) {
        try {
            Pattern pattern = Pattern.compile(constant.toString());
            return Node.of(
                    Kind.BOOL,
                    scope ->
                            left.value(scope) instanceof String value
                                    && pattern.matcher(value).find());
        } catch (PatternSyntaxException e) {
            throw problem("invalid regular expression: " + e.getMessage(), sign);
        }
    }

    private Node<C> signed() {
        Lexeme sign = current();
        if (skip("not")) {
            return opposite(operation(PRECEDENCE_OF_NOT), sign);
        }
        if (skip("!")) {
            return opposite(operation(PRECEDENCE_OF_EXCLAMATION), sign);
        }
        if (skip("-")) {
            Node<C> number = wanted(operation(PRECEDENCE_OF_SIGN), Kind.FLOAT, sign);
            return Node.of(number.kind(), scope -> Operator.MINUS.apply(0L, number.value(scope)));
        }
        if (skip("+")) {
            return wanted(operation(PRECEDENCE_OF_SIGN), Kind.FLOAT, sign);
        }
        return parts(single());
    }

    private Node<C> opposite(Node<C> value, Lexeme sign) {
        wanted(value, Kind.BOOL, sign);
        return Node.of(Kind.BOOL, scope -> !value.isTrue(scope));
    }

    private Node<C> single() {
        Lexeme word = current();
        at++;
        return switch (word.type()) {
            case NUMBER, STRING -> Node.always(word.value());
            case NAME -> named(word);
            case SIGN ->
                    switch (word.text()) {
                        case "(" -> {
                            Node<C> inner = whole();
                            expect(")");
                            yield inner;
                        }
                        case "[" -> list();
                        case "{" -> map();
                        case "#" -> element(word);
                        default -> {
                            at--;
                            throw unexpected();
                        }
                    };
            case END -> {
                at--;
                throw unexpected();
            }
        };
    }

    private Node<C> named(Lexeme word) {
        if (current().is("(")) {
            return new Calls<>(this, vocabulary).call(word, Optional.empty());
        }
        return switch (word.text()) {
            case "true" -> Node.always(true);
            case "false" -> Node.always(false);
            case "nil" -> Node.always(Nil.NIL);
            default -> variable(word);
        };
    }

    private Node<C> variable(Lexeme word) {
        Optional<Vocabulary.Variable<C>> variable = vocabulary.variableNamed(word.text());
        if (variable.isPresent()) {
            Vocabulary.Variable<C> found = variable.get();
            return Node.of(found.kind(), scope -> found.value().apply(scope.context()));
        }
        boolean function = vocabulary.has(word.text()) || Builtin.ALL.containsKey(word.text());
        throw problem(
                function
                        ? word.text() + " is a function: " + word.text() + "()"
                        : "unknown name " + word.text(),
                word);
    }

    private Node<C> element(Lexeme sign) {
        if (elements == 0) {
            throw problem("# is valid only inside a predicate, as in any(list, # > 1)", sign);
        }
        if (current().type() == Lexeme.Type.NAME && current().at() == sign.at() + 1) {
            if (!skip("index")) {
                throw unexpected();
            }
            return Node.of(Kind.INT, Scope::index);
        }
        return Node.of(Kind.ANY, Scope::element);
    }

    /**
 * Parses the per-element argument of a list function. The braces around it are optional.
 */
    Node<C> forElements() {
        elements++;
        boolean braces = skip("{");
        Node<C> inner = whole();
        if (braces) {
            expect("}");
        }
        elements--;
        return inner;
    }

    private Node<C> list() {
        List<Node<C>> elements = valuesUntil("]");
        if (elements.stream().allMatch(element -> element.constant().isPresent())) {
            return Node.always(
                    elements.stream().map(element -> element.constant().orElseThrow()).toList());
        }
        return Node.of(
                Kind.LIST,
                scope -> {
                    List<Object> values = new ArrayList<>(elements.size());
                    elements.forEach(element -> values.add(element.value(scope)));
                    return values;
                });
    }

    /**
 * Parses comma-separated expressions and the closing symbol. A trailing comma is allowed.
 */
    List<Node<C>> valuesUntil(String end) {
        List<Node<C>> values = new ArrayList<>();
        while (!skip(end)) {
            values.add(whole());
            if (!current().is(end)) {
                expect(",");
            }
        }
        return values;
    }

    private Node<C> map() {
        Map<String, Node<C>> entries = new LinkedHashMap<>();
        while (!skip("}")) {
            Lexeme key = current();
            if (key.type() != Lexeme.Type.NAME && key.type() != Lexeme.Type.STRING) {
                throw unexpected();
            }
            at++;
            expect(":");
            entries.put(key.value().toString(), whole());
            if (!current().is("}")) {
                expect(",");
            }
        }
        return Node.of(
                Kind.MAP,
                scope -> {
                    Map<String, Object> values = new LinkedHashMap<>();
                    entries.forEach((key, value) -> values.put(key, value.value(scope)));
                    return values;
                });
    }

    /**
 * Parses member access and indexing: {@code a.b}, {@code a?.b}, {@code a[0]}.
 */
    private Node<C> parts(Node<C> start) {
        Node<C> value = start;
        while (true) {
            Lexeme sign = current();
            Node<C> whole = value;
            if (skip(".") || skip("?.")) {
                Object member = name().text();
                wanted(whole, Kind.MAP, sign);
                value = Node.of(Kind.ANY, scope -> Parts.of(whole.value(scope), member));
            } else if (skip("[")) {
                Node<C> index = whole();
                expect("]");
                value =
                        Node.of(
                                whole.kind() == Kind.STRING ? Kind.STRING : Kind.ANY,
                                scope -> Parts.of(whole.value(scope), index.value(scope)));
            } else {
                return value;
            }
        }
    }

    Node<C> wanted(Node<C> value, Kind kind, Lexeme place) {
        if (!value.kind().fits(kind)) {
            throw problem("expected " + kind + ", got " + value.kind(), place);
        }
        return value;
    }

    private Lexeme name() {
        Lexeme word = current();
        if (word.type() != Lexeme.Type.NAME) {
            throw unexpected();
        }
        at++;
        return word;
    }

    Lexeme current() {
        return words.get(at);
    }

    boolean skip(String sign) {
        boolean found = current().is(sign);
        if (found) {
            at++;
        }
        return found;
    }

    void expect(String sign) {
        if (!skip(sign)) {
            throw unexpected();
        }
    }

    ExpressionException problem(String message, Lexeme place) {
        return new ExpressionException(message, text, place.at());
    }

    private ExpressionException unexpected() {
        return problem("unexpected " + current(), current());
    }
}

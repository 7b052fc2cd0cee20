package dev.portolan.dns.expression;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A precedence-climbing parser for expr-lang that type-checks an expression and compiles it to
 * closures in one pass.
 */
final class ExpressionParser<C> {
    private static final int PRECEDENCE_OF_NOT = 50;
    private static final int PRECEDENCE_OF_SIGN = 90;
    private static final int PRECEDENCE_OF_EXCLAMATION = 1000;

    /**
     * The nesting limit: more than any real expression needs, and far too little to overflow the
     * stack.
     */
    private static final int MAX_DEPTH = 200;

    private final String text;
    private final List<ExpressionToken> tokens;
    private final ExpressionEnvironment<C> environment;
    private int position;
    private int depth;

    /** The number of enclosing closures. {@code #} is valid only inside one. */
    private int closureDepth;

    private ExpressionParser(String text, ExpressionEnvironment<C> environment) {
        this.text = text;
        this.tokens = ExpressionLexer.tokenize(text);
        this.environment = environment;
    }

    static <C> ExpressionNode<C> parse(String text, ExpressionEnvironment<C> environment) {
        var parser = new ExpressionParser<>(text, environment);
        ExpressionNode<C> root = parser.parseExpression();
        if (parser.current().type() != ExpressionToken.Type.END) {
            throw parser.unexpected();
        }
        return root;
    }

    /** Parses a full expression, including the ternary operator {@code a ? b : c}. */
    ExpressionNode<C> parseExpression() {
        ExpressionToken start = current();
        ExpressionNode<C> value = parseBinary(0);
        return accept("?") ? parseTernary(requireKind(value, ValueKind.BOOL, start)) : value;
    }

    private ExpressionNode<C> parseTernary(ExpressionNode<C> condition) {
        ExpressionNode<C> ifTrue = parseExpression();
        expect(":");
        ExpressionNode<C> ifFalse = parseExpression();
        return ExpressionNode.of(
                ifTrue.kind() == ifFalse.kind() ? ifTrue.kind() : ValueKind.ANY,
                scope ->
                        condition.isTrue(scope) ? ifTrue.evaluate(scope) : ifFalse.evaluate(scope));
    }

    /** Parses operands joined by operators of at least the given precedence. */
    private ExpressionNode<C> parseBinary(int minPrecedence) {
        if (++depth > MAX_DEPTH) {
            throw errorAt("expression is nested too deeply", current());
        }
        ExpressionNode<C> left = parseUnary();
        while (true) {
            int start = position;
            boolean negated = accept("not");
            ExpressionToken token = current();
            Optional<InfixOperator> found = InfixOperator.of(token);
            if (found.isEmpty()
                    || found.get().precedence() < minPrecedence
                    || (negated && !found.get().canBeNegated())) {
                position = start;
                depth--;
                return left;
            }
            position++;
            InfixOperator operator = found.get();
            if (operator == InfixOperator.PIPE) {
                left =
                        new FunctionCallParser<>(this, environment)
                                .parseCall(expectName(), Optional.of(left));
                continue;
            }
            ExpressionNode<C> binary =
                    binaryNode(operator, left, parseBinary(operator.rightPrecedence()), token);
            left =
                    negated
                            ? ExpressionNode.of(ValueKind.BOOL, scope -> !binary.isTrue(scope))
                            : binary;
        }
    }

    private ExpressionNode<C> binaryNode(
            InfixOperator operator,
            ExpressionNode<C> left,
            ExpressionNode<C> right,
            ExpressionToken token) {
        ValueKind kind =
                operator.resultKind(left.kind(), right.kind())
                        .orElseThrow(() ->
                                errorAt(
                                        "cannot apply %s to %s and %s"
                                                .formatted(
                                                        operator.symbol(),
                                                        left.kind(),
                                                        right.kind()),
                                        token));
        if (operator == InfixOperator.MATCHES && right.constant().isPresent()) {
            return precompiledMatch(left, right.constant().get(), token);
        }
        return switch (operator) {
            case OR -> ExpressionNode.of(kind, scope -> left.isTrue(scope) || right.isTrue(scope));
            case AND -> ExpressionNode.of(kind, scope -> left.isTrue(scope) && right.isTrue(scope));
            case NIL_COALESCE ->
                    ExpressionNode.of(
                            kind,
                            scope -> {
                                Object value = left.evaluate(scope);
                                return value == Nil.NIL ? right.evaluate(scope) : value;
                            });
            default ->
                    ExpressionNode.of(
                            kind,
                            scope -> operator.apply(left.evaluate(scope), right.evaluate(scope)));
        };
    }

    private ExpressionNode<C> precompiledMatch(
            ExpressionNode<C> left, Object constant, ExpressionToken token) {
        try {
            Pattern pattern = Pattern.compile(constant.toString());
            return ExpressionNode.of(
                    ValueKind.BOOL,
                    scope ->
                            left.evaluate(scope) instanceof String value
                                    && pattern.matcher(value).find());
        } catch (PatternSyntaxException e) {
            throw errorAt("invalid regular expression: " + e.getMessage(), token);
        }
    }

    private ExpressionNode<C> parseUnary() {
        ExpressionToken token = current();
        if (accept("not")) {
            return negate(parseBinary(PRECEDENCE_OF_NOT), token);
        }
        if (accept("!")) {
            return negate(parseBinary(PRECEDENCE_OF_EXCLAMATION), token);
        }
        if (accept("-")) {
            ExpressionNode<C> number =
                    requireKind(parseBinary(PRECEDENCE_OF_SIGN), ValueKind.FLOAT, token);
            return ExpressionNode.of(
                    number.kind(), scope -> InfixOperator.MINUS.apply(0L, number.evaluate(scope)));
        }
        if (accept("+")) {
            return requireKind(parseBinary(PRECEDENCE_OF_SIGN), ValueKind.FLOAT, token);
        }
        return parsePostfix(parsePrimary());
    }

    private ExpressionNode<C> negate(ExpressionNode<C> value, ExpressionToken token) {
        requireKind(value, ValueKind.BOOL, token);
        return ExpressionNode.of(ValueKind.BOOL, scope -> !value.isTrue(scope));
    }

    private ExpressionNode<C> parsePrimary() {
        ExpressionToken token = current();
        position++;
        return switch (token.type()) {
            case NUMBER, STRING -> ExpressionNode.ofConstant(token.value());
            case NAME -> parseIdentifier(token);
            case SYMBOL ->
                    switch (token.text()) {
                        case "(" -> {
                            ExpressionNode<C> inner = parseExpression();
                            expect(")");
                            yield inner;
                        }
                        case "[" -> parseList();
                        case "{" -> parseMap();
                        case "#" -> parseElementReference(token);
                        default -> {
                            position--;
                            throw unexpected();
                        }
                    };
            case END -> {
                position--;
                throw unexpected();
            }
        };
    }

    private ExpressionNode<C> parseIdentifier(ExpressionToken token) {
        if (current().is("(")) {
            return new FunctionCallParser<>(this, environment).parseCall(token, Optional.empty());
        }
        return switch (token.text()) {
            case "true" -> ExpressionNode.ofConstant(true);
            case "false" -> ExpressionNode.ofConstant(false);
            case "nil" -> ExpressionNode.ofConstant(Nil.NIL);
            default -> resolveVariable(token);
        };
    }

    private ExpressionNode<C> resolveVariable(ExpressionToken token) {
        Optional<ExpressionEnvironment.Variable<C>> variable =
                environment.findVariable(token.text());
        if (variable.isPresent()) {
            ExpressionEnvironment.Variable<C> found = variable.get();
            return ExpressionNode.of(found.kind(), scope -> found.value().apply(scope.context()));
        }
        boolean isFunction =
                environment.defines(token.text())
                        || BuiltinFunction.BY_NAME.containsKey(token.text());
        throw errorAt(
                isFunction
                        ? token.text() + " is a function: " + token.text() + "()"
                        : "unknown name " + token.text(),
                token);
    }

    private ExpressionNode<C> parseElementReference(ExpressionToken token) {
        if (closureDepth == 0) {
            throw errorAt("# is valid only inside a predicate, as in any(list, # > 1)", token);
        }
        if (current().type() == ExpressionToken.Type.NAME
                && current().position() == token.position() + 1) {
            if (!accept("index")) {
                throw unexpected();
            }
            return ExpressionNode.of(ValueKind.INT, EvaluationScope::index);
        }
        return ExpressionNode.of(ValueKind.ANY, EvaluationScope::element);
    }

    /** Parses the per-element argument of a list function. The braces around it are optional. */
    ExpressionNode<C> parseClosure() {
        closureDepth++;
        boolean braces = accept("{");
        ExpressionNode<C> inner = parseExpression();
        if (braces) {
            expect("}");
        }
        closureDepth--;
        return inner;
    }

    private ExpressionNode<C> parseList() {
        List<ExpressionNode<C>> elements = parseValuesUntil("]");
        if (elements.stream().allMatch(element -> element.constant().isPresent())) {
            return ExpressionNode.ofConstant(
                    elements.stream().map(element -> element.constant().orElseThrow()).toList());
        }
        return ExpressionNode.of(
                ValueKind.LIST,
                scope -> {
                    List<Object> values = new ArrayList<>(elements.size());
                    elements.forEach(element -> values.add(element.evaluate(scope)));
                    return values;
                });
    }

    /** Parses comma-separated expressions and the closing symbol. A trailing comma is allowed. */
    List<ExpressionNode<C>> parseValuesUntil(String end) {
        List<ExpressionNode<C>> values = new ArrayList<>();
        while (!accept(end)) {
            values.add(parseExpression());
            if (!current().is(end)) {
                expect(",");
            }
        }
        return values;
    }

    private ExpressionNode<C> parseMap() {
        Map<String, ExpressionNode<C>> entries = new LinkedHashMap<>();
        while (!accept("}")) {
            ExpressionToken key = current();
            if (key.type() != ExpressionToken.Type.NAME
                    && key.type() != ExpressionToken.Type.STRING) {
                throw unexpected();
            }
            position++;
            expect(":");
            entries.put(key.value().toString(), parseExpression());
            if (!current().is("}")) {
                expect(",");
            }
        }
        return ExpressionNode.of(
                ValueKind.MAP,
                scope -> {
                    Map<String, Object> values = new LinkedHashMap<>();
                    entries.forEach((key, value) -> values.put(key, value.evaluate(scope)));
                    return values;
                });
    }

    /** Parses member access and indexing: {@code a.b}, {@code a?.b}, {@code a[0]}. */
    private ExpressionNode<C> parsePostfix(ExpressionNode<C> start) {
        ExpressionNode<C> value = start;
        while (true) {
            ExpressionToken token = current();
            ExpressionNode<C> container = value;
            if (accept(".") || accept("?.")) {
                Object member = expectName().text();
                requireKind(container, ValueKind.MAP, token);
                value =
                        ExpressionNode.of(
                                ValueKind.ANY,
                                scope -> ElementAccess.get(container.evaluate(scope), member));
            } else if (accept("[")) {
                ExpressionNode<C> index = parseExpression();
                expect("]");
                value =
                        ExpressionNode.of(
                                container.kind() == ValueKind.STRING
                                        ? ValueKind.STRING
                                        : ValueKind.ANY,
                                scope ->
                                        ElementAccess.get(
                                                container.evaluate(scope), index.evaluate(scope)));
            } else {
                return value;
            }
        }
    }

    ExpressionNode<C> requireKind(ExpressionNode<C> value, ValueKind kind, ExpressionToken token) {
        if (!value.kind().isAssignableTo(kind)) {
            throw errorAt("expected " + kind + ", got " + value.kind(), token);
        }
        return value;
    }

    private ExpressionToken expectName() {
        ExpressionToken token = current();
        if (token.type() != ExpressionToken.Type.NAME) {
            throw unexpected();
        }
        position++;
        return token;
    }

    ExpressionToken current() {
        return tokens.get(position);
    }

    boolean accept(String symbol) {
        boolean found = current().is(symbol);
        if (found) {
            position++;
        }
        return found;
    }

    void expect(String symbol) {
        if (!accept(symbol)) {
            throw unexpected();
        }
    }

    ExpressionException errorAt(String message, ExpressionToken token) {
        return new ExpressionException(message, text, token.position());
    }

    private ExpressionException unexpected() {
        return errorAt("unexpected " + current(), current());
    }
}

package dev.portolan.dns.expression;

import com.google.common.math.LongMath;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The binary operators of expr-lang, with their precedence, type rules and evaluation. */
enum InfixOperator {
    PIPE("|", 0),
    OR("or", 10),
    AND("and", 15),
    EQUAL("==", 20),
    NOT_EQUAL("!=", 20),
    LESS("<", 20),
    GREATER(">", 20),
    LESS_OR_EQUAL("<=", 20),
    GREATER_OR_EQUAL(">=", 20),
    IN("in", 20),
    MATCHES("matches", 20),
    CONTAINS("contains", 20),
    STARTS_WITH("startsWith", 20),
    ENDS_WITH("endsWith", 20),
    RANGE("..", 25),
    PLUS("+", 30),
    MINUS("-", 30),
    TIMES("*", 60),
    DIVIDED_BY("/", 60),
    REMAINDER("%", 60),
    POWER("**", 100),
    NIL_COALESCE("??", 500);

    /** The size limit of a range, which is materialized as a list. */
    private static final long MAX_RANGE_SIZE = 100_000;

    private static final Map<String, InfixOperator> BY_SYMBOL =
            Arrays.stream(values())
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    InfixOperator::symbol, Function.identity()));

    private final String symbol;
    private final int precedence;

    InfixOperator(String symbol, int precedence) {
        this.symbol = symbol;
        this.precedence = precedence;
    }

    static Optional<InfixOperator> of(ExpressionToken token) {
        if (token.type() != ExpressionToken.Type.SYMBOL
                && token.type() != ExpressionToken.Type.NAME) {
            return Optional.empty();
        }
        return switch (token.text()) {
            case "||" -> Optional.of(OR);
            case "&&" -> Optional.of(AND);
            case "^" -> Optional.of(POWER);
            default -> Optional.ofNullable(BY_SYMBOL.get(token.text()));
        };
    }

    String symbol() {
        return symbol;
    }

    int precedence() {
        return precedence;
    }

    /**
     * Returns the minimum precedence of the right operand. Only the power operator is
     * right-associative: {@code 2 ** 3 ** 2} is 512.
     */
    int rightPrecedence() {
        return this == POWER ? precedence : precedence + 1;
    }

    /** Returns true if {@code not} may precede the operator, as in {@code a not in b}. */
    boolean canBeNegated() {
        return switch (this) {
            case IN, MATCHES, CONTAINS, STARTS_WITH, ENDS_WITH -> true;
            default -> false;
        };
    }

    /**
     * Returns the kind of the result, or empty if the operator is not defined for these operands.
     */
    Optional<ValueKind> resultKind(ValueKind left, ValueKind right) {
        boolean bothNumbers = left.mayBeNumber() && right.mayBeNumber();
        boolean bothStrings = areBoth(ValueKind.STRING, left, right);
        return switch (this) {
            case PIPE, NIL_COALESCE -> Optional.of(left == right ? left : ValueKind.ANY);
            case OR, AND -> kindIf(areBoth(ValueKind.BOOL, left, right), ValueKind.BOOL);
            case EQUAL, NOT_EQUAL ->
                    kindIf(
                            bothNumbers
                                    || left.isAssignableTo(right)
                                    || left == ValueKind.NIL
                                    || right == ValueKind.NIL,
                            ValueKind.BOOL);
            case LESS, GREATER, LESS_OR_EQUAL, GREATER_OR_EQUAL ->
                    kindIf(bothNumbers || bothStrings, ValueKind.BOOL);
            case IN ->
                    kindIf(
                            right.isAssignableTo(ValueKind.LIST)
                                    || (right == ValueKind.MAP
                                            && left.isAssignableTo(ValueKind.STRING)),
                            ValueKind.BOOL);
            case MATCHES, CONTAINS, STARTS_WITH, ENDS_WITH -> kindIf(bothStrings, ValueKind.BOOL);
            case RANGE -> kindIf(areBoth(ValueKind.INT, left, right), ValueKind.LIST);
            case PLUS ->
                    bothNumbers || !bothStrings
                            ? kindIf(bothNumbers, arithmeticKind(left, right))
                            : Optional.of(ValueKind.STRING);
            case MINUS, TIMES -> kindIf(bothNumbers, arithmeticKind(left, right));
            case DIVIDED_BY, POWER -> kindIf(bothNumbers, ValueKind.FLOAT);
            case REMAINDER -> kindIf(areBoth(ValueKind.INT, left, right), ValueKind.INT);
        };
    }

    private static boolean areBoth(ValueKind kind, ValueKind left, ValueKind right) {
        return left.isAssignableTo(kind) && right.isAssignableTo(kind);
    }

    private static Optional<ValueKind> kindIf(boolean allowed, ValueKind kind) {
        return allowed ? Optional.of(kind) : Optional.empty();
    }

    private static ValueKind arithmeticKind(ValueKind left, ValueKind right) {
        if (left == ValueKind.ANY || right == ValueKind.ANY) {
            return ValueKind.ANY;
        }
        return left == ValueKind.INT && right == ValueKind.INT ? ValueKind.INT : ValueKind.FLOAT;
    }

    /**
     * Applies the operator. The pipe and the short-circuit operators are handled by the parser
     * instead.
     *
     * @throws ExpressionException if the operands are invalid
     */
    Object apply(Object left, Object right) {
        return switch (this) {
            case EQUAL -> areEqual(left, right);
            case NOT_EQUAL -> !areEqual(left, right);
            case LESS -> compare(left, right) < 0;
            case GREATER -> compare(left, right) > 0;
            case LESS_OR_EQUAL -> compare(left, right) <= 0;
            case GREATER_OR_EQUAL -> compare(left, right) >= 0;
            case IN -> isIn(left, right);
            case MATCHES -> asPattern(right).matcher(asString(left)).find();
            case CONTAINS -> asString(left).contains(asString(right));
            case STARTS_WITH -> asString(left).startsWith(asString(right));
            case ENDS_WITH -> asString(left).endsWith(asString(right));
            case RANGE -> range(left, right);
            case PLUS ->
                    left instanceof String a && right instanceof String b
                            ? a + b
                            : calculate(left, right);
            case MINUS, TIMES, DIVIDED_BY, REMAINDER, POWER -> calculate(left, right);
            case PIPE, OR, AND, NIL_COALESCE -> throw new IllegalStateException(symbol);
        };
    }

    private Object calculate(Object left, Object right) {
        if (left instanceof Long a && right instanceof Long b) {
            switch (this) {
                case PLUS -> {
                    return a + b;
                }
                case MINUS -> {
                    return a - b;
                }
                case TIMES -> {
                    return a * b;
                }
                case REMAINDER -> {
                    if (b == 0) {
                        throw new ExpressionException("division by zero");
                    }
                    return a % b;
                }
                default -> {}
            }
        }
        double a = asNumber(left);
        double b = asNumber(right);
        return switch (this) {
            case PLUS -> a + b;
            case MINUS -> a - b;
            case TIMES -> a * b;
            case DIVIDED_BY -> a / b;
            case POWER -> Math.pow(a, b);
            default -> throw invalidOperands(left, right);
        };
    }

    static boolean areEqual(Object left, Object right) {
        return left.equals(right)
                || (left instanceof Number a
                        && right instanceof Number b
                        && a.doubleValue() == b.doubleValue());
    }

    private int compare(Object left, Object right) {
        if (left instanceof String a && right instanceof String b) {
            return a.compareTo(b);
        }
        if (left instanceof Long a && right instanceof Long b) {
            return Long.compare(a, b);
        }
        if (left instanceof Number a && right instanceof Number b) {
            return Double.compare(a.doubleValue(), b.doubleValue());
        }
        throw invalidOperands(left, right);
    }

    private boolean isIn(Object left, Object right) {
        return switch (right) {
            case List<?> list -> list.stream().anyMatch(element -> areEqual(left, element));
            case Map<?, ?> map -> map.containsKey(left);
            default -> throw invalidOperands(left, right);
        };
    }

    private List<Object> range(Object left, Object right) {
        if (left instanceof Long from
                && right instanceof Long to
                && LongMath.saturatedSubtract(to, from) < MAX_RANGE_SIZE) {
            return LongStream.rangeClosed(from, to).<Object>mapToObj(number -> number).toList();
        }
        throw invalidOperands(left, right);
    }

    private static Pattern asPattern(Object value) {
        try {
            return Pattern.compile(asString(value));
        } catch (PatternSyntaxException e) {
            throw new ExpressionException("invalid regular expression: " + e.getDescription());
        }
    }

    static String asString(Object value) {
        if (value instanceof String text) {
            return text;
        }
        throw new ExpressionException("expected a string, got " + ValueKind.of(value));
    }

    static double asNumber(Object value) {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        throw new ExpressionException("expected a number, got " + ValueKind.of(value));
    }

    private ExpressionException invalidOperands(Object left, Object right) {
        return new ExpressionException(
                "cannot apply "
                        + symbol
                        + " to "
                        + ValueKind.of(left)
                        + " and "
                        + ValueKind.of(right));
    }
}

package dev.portolan.dns.expression;

import com.google.re2j.Pattern;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The binary operators of expr-lang, with their precedence, type rules and evaluation.
 */
enum Operator {
    PIPE("|", 0),
    OR("or", 10),
    AND("and", 15),
    EQUAL("==", 20),
    UNEQUAL("!=", 20),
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
    OR_ELSE("??", 500);

    /**
 * The size limit of a range, which is materialized as a list.
 */
    private static final long LONGEST_RANGE = 100_000;

    private static final Map<String, Operator> BY_SIGN =
            Arrays.stream(values())
                    .collect(Collectors.toUnmodifiableMap(Operator::sign, Function.identity()));

    private final String sign;
    private final int precedence;

    Operator(String sign, int precedence) {
        this.sign = sign;
        this.precedence = precedence;
    }

    static Optional<Operator> of(Lexeme word) {
        if (word.type() != Lexeme.Type.SIGN && word.type() != Lexeme.Type.NAME) {
            return Optional.empty();
        }
        return switch (word.text()) {
            case "||" -> Optional.of(OR);
            case "&&" -> Optional.of(AND);
            case "^" -> Optional.of(POWER);
            default -> Optional.ofNullable(BY_SIGN.get(word.text()));
        };
    }

    String sign() {
        return sign;
    }

    int precedence() {
        return precedence;
    }

    /**
 * Returns the minimum precedence of the right operand. Only the power operator is right-associative: {@code 2 ** 3 ** 2} is 512.
 */
    int precedenceOfRight() {
        return this == POWER ? precedence : precedence + 1;
    }

    /**
 * Returns true if {@code not} may precede the operator, as in {@code a not in b}.
 */
    boolean canBeNegated() {
        return switch (this) {
            case IN, MATCHES, CONTAINS, STARTS_WITH, ENDS_WITH -> true;
            default -> false;
        };
    }

    /**
 * Returns the kind of the result, or empty if the operator is not defined for these operands.
 */
    Optional<Kind> result(Kind left, Kind right) {
        boolean numbers = left.mayBeNumber() && right.mayBeNumber();
        boolean strings = left.fits(Kind.STRING) && right.fits(Kind.STRING);
        return switch (this) {
            case PIPE, OR_ELSE -> Optional.of(left == right ? left : Kind.ANY);
            case OR, AND -> when(left.fits(Kind.BOOL) && right.fits(Kind.BOOL), Kind.BOOL);
            case EQUAL, UNEQUAL ->
                    when(
                            numbers || left.fits(right) || left == Kind.NIL || right == Kind.NIL,
                            Kind.BOOL);
            case LESS, GREATER, LESS_OR_EQUAL, GREATER_OR_EQUAL ->
                    when(numbers || strings, Kind.BOOL);
            case IN ->
                    when(
                            right.fits(Kind.LIST) || (right == Kind.MAP && left.fits(Kind.STRING)),
                            Kind.BOOL);
            case MATCHES, CONTAINS, STARTS_WITH, ENDS_WITH -> when(strings, Kind.BOOL);
            case RANGE -> when(left.fits(Kind.INT) && right.fits(Kind.INT), Kind.LIST);
            case PLUS ->
                    numbers || !strings
                            ? when(numbers, ofNumbers(left, right))
                            : Optional.of(Kind.STRING);
            case MINUS, TIMES -> when(numbers, ofNumbers(left, right));
            case DIVIDED_BY, POWER -> when(numbers, Kind.FLOAT);
            case REMAINDER -> when(left.fits(Kind.INT) && right.fits(Kind.INT), Kind.INT);
        };
    }

    private static Optional<Kind> when(boolean allowed, Kind kind) {
        return allowed ? Optional.of(kind) : Optional.empty();
    }

    private static Kind ofNumbers(Kind left, Kind right) {
        if (left == Kind.ANY || right == Kind.ANY) {
            return Kind.ANY;
        }
        return left == Kind.INT && right == Kind.INT ? Kind.INT : Kind.FLOAT;
    }

    /**
 * Applies the operator. The pipe and the short-circuit operators are handled by the parser instead.
 * @throws ExpressionException if the operands are invalid
 */
    Object apply(Object left, Object right) {
        return switch (this) {
            case EQUAL -> areEqual(left, right);
            case UNEQUAL -> !areEqual(left, right);
            case LESS -> compare(left, right) < 0;
            case GREATER -> compare(left, right) > 0;
            case LESS_OR_EQUAL -> compare(left, right) <= 0;
            case GREATER_OR_EQUAL -> compare(left, right) >= 0;
            case IN -> isIn(left, right);
            case MATCHES -> Pattern.compile(text(right)).matcher(text(left)).find();
            case CONTAINS -> text(left).contains(text(right));
            case STARTS_WITH -> text(left).startsWith(text(right));
            case ENDS_WITH -> text(left).endsWith(text(right));
            case RANGE -> range(left, right);
            case PLUS ->
                    left instanceof String one && right instanceof String other
                            ? one + other
                            : calculate(left, right);
            case MINUS, TIMES, DIVIDED_BY, REMAINDER, POWER -> calculate(left, right);
            case PIPE, OR, AND, OR_ELSE -> throw new IllegalStateException(sign);
        };
    }

    private Object calculate(Object left, Object right) {
        if (left instanceof Long one && right instanceof Long other) {
            switch (this) {
                case PLUS -> {
                    return one + other;
                }
                case MINUS -> {
                    return one - other;
                }
                case TIMES -> {
                    return one * other;
                }
                case REMAINDER -> {
                    if (other == 0) {
                        throw new ExpressionException("division by zero");
                    }
                    return one % other;
                }
                default -> {}
            }
        }
        double one = number(left);
        double other = number(right);
        return switch (this) {
            case PLUS -> one + other;
            case MINUS -> one - other;
            case TIMES -> one * other;
            case DIVIDED_BY -> one / other;
            case POWER -> Math.pow(one, other);
            default -> throw wrong(left, right);
        };
    }

    static boolean areEqual(Object left, Object right) {
        return left.equals(right)
                || (left instanceof Number one
                        && right instanceof Number other
                        && one.doubleValue() == other.doubleValue());
    }

    private int compare(Object left, Object right) {
        if (left instanceof String one && right instanceof String other) {
            return one.compareTo(other);
        }
        if (left instanceof Long one && right instanceof Long other) {
            return Long.compare(one, other);
        }
        if (left instanceof Number one && right instanceof Number other) {
            return Double.compare(one.doubleValue(), other.doubleValue());
        }
        throw wrong(left, right);
    }

    private boolean isIn(Object left, Object right) {
        return switch (right) {
            case List<?> list -> list.stream().anyMatch(element -> areEqual(left, element));
            case Map<?, ?> map -> map.containsKey(left);
            default -> throw wrong(left, right);
        };
    }

    private List<Object> range(Object left, Object right) {
        if (left instanceof Long from && right instanceof Long to && to - from < LONGEST_RANGE) {
            return LongStream.rangeClosed(from, to).<Object>mapToObj(number -> number).toList();
        }
        throw wrong(left, right);
    }

    private static String text(Object value) {
        if (value instanceof String text) {
            return text;
        }
        throw new ExpressionException("expected a string, got " + Kind.of(value));
    }

    private static double number(Object value) {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        throw new ExpressionException("expected a number, got " + Kind.of(value));
    }

    private ExpressionException wrong(Object left, Object right) {
        return new ExpressionException(
                "cannot apply " + sign + " to " + Kind.of(left) + " and " + Kind.of(right));
    }
}

package dev.portolan.model.policy;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An upper bound on the work and memory of a CEL expression, computed without running it. One unit
 * is one operation, one element that is copied or compared, or 16 characters. Kubernetes bounds CEL
 * in the same way; cel-java itself limits only the number of iterations. Sums are doubles, so that
 * they cannot overflow.
 *
 * @see <a href="https://kubernetes.io/docs/reference/using-api/cel/#resource-constraints">CEL
 *     resource constraints</a>
 */
final class ExpressionCost {
    private static final double CHARACTERS_PER_UNIT = 16;
    private static final int CLUSTER_FIELDS = 8;
    private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d+),?}");

    /**
     * Detects patterns with non-ASCII characters or classes. Their case folding is costly in RE2/J,
     * and labels and names are ASCII.
     */
    private static final Pattern NON_ASCII = Pattern.compile("[^\\x00-\\x7f]|\\\\(x\\{|[pP])");

    /** The size of a cluster's largest list or map, and the length of its longest string. */
    record InputSize(int entries, int characters) {
        static final InputSize TYPICAL = new InputSize(16, 64);
    }

    /** The bound of a value: its length in units, and the bound of its elements, keys included. */
    private record Size(double length, @Nullable Size nested) {
        static final Size SCALAR = new Size(1, null);

        static Size ofText(int characters) {
            return new Size(Math.max(1, characters / CHARACTERS_PER_UNIT), null);
        }

        Size element() {
            return nested == null ? SCALAR : nested;
        }

        double units() {
            return nested == null ? length : 1 + length * nested.units();
        }

        Size max(Size other) {
            return new Size(
                    Math.max(length, other.length),
                    nested == null && other.nested == null ? null : element().max(other.element()));
        }
    }

    private final Size textSize;
    private final Size collectionSize;
    private double total;

    private ExpressionCost(InputSize input) {
        textSize = Size.ofText(input.characters());
        collectionSize = new Size(input.entries(), textSize);
    }

    /**
     * Returns the cost for one cluster; {@link Integer#MAX_VALUE} if it is higher or has no bound.
     */
    static int of(CelExpr parsed, InputSize input) {
        var cost = new ExpressionCost(input);
        var _ = cost.visit(parsed, Map.of(), 1);
        return (int) Math.ceil(cost.total);
    }

    private Size visit(CelExpr expr, Map<String, Size> scope, double evaluations) {
        total += evaluations;
        return switch (expr.getKind()) {
            case CONSTANT -> constant(expr.constant());
            case IDENT ->
                    scope.getOrDefault(
                            expr.ident().name(),
                            isCluster(expr, scope)
                                    ? new Size(
                                            CLUSTER_FIELDS,
                                            new Size(collectionSize.length(), collectionSize)
                                                    .max(textSize))
                                    : Size.SCALAR);
            case SELECT -> select(expr.select(), scope, evaluations);
            case CALL -> call(expr.call(), scope, evaluations);
            case LIST -> literal(expr.list().elements(), scope, evaluations);
            case MAP ->
                    literal(
                            expr.map().entries().stream()
                                    .flatMap(entry -> Stream.of(entry.key(), entry.value()))
                                    .toList(),
                            scope,
                            evaluations);
            case COMPREHENSION -> comprehension(expr.comprehension(), scope, evaluations);
            default -> {
                total = Double.POSITIVE_INFINITY;
                yield Size.SCALAR;
            }
        };
    }

    private static Size constant(CelConstant constant) {
        return switch (constant.getKind()) {
            case STRING_VALUE -> Size.ofText(constant.stringValue().length());
            case BYTES_VALUE -> Size.ofText(constant.bytesValue().size());
            default -> Size.SCALAR;
        };
    }

    private boolean isCluster(CelExpr expr, Map<String, Size> scope) {
        if (expr.getKind() != CelExpr.ExprKind.Kind.IDENT) {
            return false;
        }
        String name = expr.ident().name();
        if (name.startsWith(".")) {
            // A leading dot would let a variable appear under a second name.
            total = Double.POSITIVE_INFINITY;
        }
        return name.equals(ClusterExpression.VARIABLE) && !scope.containsKey(name);
    }

    private Size select(CelExpr.CelSelect select, Map<String, Size> scope, double evaluations) {
        if (!isCluster(select.operand(), scope)) {
            return visit(select.operand(), scope, evaluations).element();
        }
        return switch (select.field()) {
            case "name", "provider", "region", "version" -> textSize;
            case "allocatable" -> new Size(4, collectionSize);
            default -> collectionSize;
        };
    }

    private Size literal(List<CelExpr> elements, Map<String, Size> scope, double evaluations) {
        Size largest = Size.SCALAR;
        for (CelExpr element : elements) {
            largest = largest.max(visit(element, scope, evaluations));
        }
        var size = new Size(Math.max(1, elements.size()), largest);
        total += evaluations * size.units();
        return size;
    }

    private Size call(CelExpr.CelCall call, Map<String, Size> scope, double evaluations) {
        List<CelExpr> operands =
                Stream.concat(call.target().stream(), call.args().stream()).toList();
        List<Size> sizes = new ArrayList<>();
        operands.forEach(operand -> sizes.add(visit(operand, scope, evaluations)));
        if (sizes.isEmpty()) {
            return Size.SCALAR;
        }
        Size first = sizes.getFirst();
        Size last = sizes.getLast();
        total +=
                evaluations
                        * switch (call.function()) {
                            case "_[_]" -> last.units();
                            case "contains" -> first.units() * last.units();
                            case "matches" -> first.units() * regexProgramSize(operands.getLast());
                            default -> sizes.stream().mapToDouble(Size::units).sum();
                        };
        return switch (call.function()) {
            case "_[_]" -> first.element();
            case "_+_" -> new Size(first.length() + last.length(), first.max(last).nested());
            case "_==_",
                    "_!=_",
                    "_<_",
                    "_<=_",
                    "_>_",
                    "_>=_",
                    "@in",
                    "size",
                    "contains",
                    "matches",
                    "startsWith",
                    "endsWith" ->
                    Size.SCALAR;
            default -> sizes.stream().reduce(Size.SCALAR, Size::max);
        };
    }

    /**
     * Estimates a macro's loop. The standard macros add at most one element to their result in each
     * iteration.
     */
    private Size comprehension(
            CelExpr.CelComprehension loop, Map<String, Size> scope, double evaluations) {
        Size range = visit(loop.iterRange(), scope, evaluations);
        Map<String, Size> inner = new HashMap<>(scope);
        inner.put(loop.accuVar(), visit(loop.accuInit(), scope, evaluations));
        inner.put(loop.iterVar(), range.element());
        var _ = visit(loop.loopCondition(), inner, evaluations * range.length());
        Size step = visit(loop.loopStep(), inner, evaluations * range.length());
        return step.nested() == null ? Size.SCALAR : new Size(range.length(), step.nested());
    }

    /**
     * Estimates the size of a compiled regular expression. RE2 unrolls counted repetitions, so
     * repeated groups multiply it.
     */
    private static double regexProgramSize(CelExpr pattern) {
        if (pattern.getKind() != CelExpr.ExprKind.Kind.CONSTANT
                || pattern.constant().getKind() != CelConstant.Kind.STRING_VALUE
                || NON_ASCII.matcher(pattern.constant().stringValue()).find()) {
            return Double.POSITIVE_INFINITY;
        }
        String regex = pattern.constant().stringValue();
        double size = 1 + regex.length();
        Matcher repetition = REPETITION.matcher(regex);
        while (repetition.find()) {
            double count = Math.max(1, Double.parseDouble(repetition.group(2)));
            size = repetition.group(1) == null ? size + count : size * count;
        }
        return size;
    }
}

package dev.portolan.interpreters.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypes;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rules that kube-apiserver adds to the type check: a list or map literal has one type, a
 * literal argument is well-formed, and no function is newer than the previous Kubernetes version.
 */
record StrictCheck(CelAbstractSyntaxTree tree) {
    /** Throws a {@link CelException} for the first broken rule. */
    void run() {
        var budget = new CelBudget(CelBudget.EXPRESSION_UNITS);
        for (CelNavigableExpr node : CelNavigableAst.fromAst(tree).getRoot().allNodes().toList()) {
            CelExpr expr = node.expr();
            if (expr.getKind() == CelExpr.ExprKind.Kind.CALL) {
                checkCall(expr.call(), budget);
            } else if (expr.getKind() == CelExpr.ExprKind.Kind.LIST && !isInFormat(node)) {
                CelExpr.CelList list = expr.list();
                requireOneType(
                        IntStream.range(0, list.elements().size())
                                .mapToObj(i ->
                                        typeOf(
                                                list.elements().get(i),
                                                list.optionalIndices().contains(i))));
            } else if (expr.getKind() == CelExpr.ExprKind.Kind.MAP && !isInFormat(node)) {
                List<CelExpr.CelMap.Entry> entries = expr.map().entries();
                requireOneType(entries.stream().map(entry -> typeOf(entry.key(), false)));
                requireOneType(
                        entries.stream()
                                .map(entry -> typeOf(entry.value(), entry.optionalEntry())));
            }
        }
    }

    private static void checkCall(CelExpr.CelCall call, CelBudget budget) {
        String function = call.function();
        switch (function) {
            case "slice",
                    "flatten",
                    "sort",
                    "@sortByAssociatedKeys",
                    "distinct",
                    "reverse",
                    "lists.range" ->
                    throw new CelException(
                            "undeclared reference to '"
                                    + (function.startsWith("@") ? "sortBy" : function)
                                    + "'");
            case "duration", "timestamp" ->
                    literal(call.args().getFirst())
                            .ifPresent(text -> StandardFunctions.call(function, budget, text));
            case "matches", "find", "findAll" ->
                    literal(call.args().get(call.target().isPresent() ? 0 : 1))
                            .ifPresent(text -> BoundedRegex.compile(text, budget));
            default -> {}
        }
    }

    private static Optional<String> literal(CelExpr expr) {
        CelConstant constant = expr.constantOrDefault();
        return constant.getKind() == CelConstant.Kind.STRING_VALUE
                ? Optional.of(constant.stringValue())
                : Optional.empty();
    }

    private static boolean isInFormat(CelNavigableExpr node) {
        return node.expr().callOrDefault().function().equals("format")
                || node.parent().filter(StrictCheck::isInFormat).isPresent();
    }

    private String typeOf(CelExpr expr, boolean isOptional) {
        CelType type = tree.getType(expr.id()).orElseThrow();
        return CelTypes.format(
                isOptional && !type.parameters().isEmpty() ? type.parameters().getFirst() : type);
    }

    private static void requireOneType(Stream<String> types) {
        List<String> found = types.distinct().limit(2).toList();
        if (found.size() > 1) {
            throw new CelException(
                    "expected type '" + found.getFirst() + "' but found '" + found.getLast() + "'");
        }
    }
}

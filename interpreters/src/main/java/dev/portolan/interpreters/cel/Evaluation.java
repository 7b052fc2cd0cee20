package dev.portolan.interpreters.cel;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.values.NullValue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** One run of a checked expression: a walk over its tree that charges for each step. */
final class Evaluation {
    static final String MAP_INSERT = "cel.@mapInsert";
    private static final int LIST_UNITS = 10;
    private static final int MAP_UNITS = 30;
    private static final int ERROR_UNITS = 10;

    /** A variable of a macro. An accumulator may hold an error that a later step absorbs. */
    private static final class Local {
        final String name;
        final @Nullable Local outer;
        Object value = NullValue.NULL_VALUE;

        Local(String name, @Nullable Local outer) {
            this.name = name;
            this.outer = outer;
        }
    }

    /** A list that this evaluation built, and that a macro may therefore extend in place. */
    private static final class BuiltList extends com.google.common.collect.ForwardingList<Object> {
        private final List<Object> elements = new ArrayList<>();

        @Override
        protected List<Object> delegate() {
            return elements;
        }
    }

    /** A map that this evaluation built, and that a macro may therefore extend in place. */
    private static final class BuiltMap
            extends com.google.common.collect.ForwardingMap<Object, Object> {
        private final Map<Object, Object> entries = new LinkedHashMap<>();

        @Override
        protected Map<Object, Object> delegate() {
            return entries;
        }
    }

    private final Map<String, ?> values;
    private final Map<String, ValueType> types;
    private final Map<String, List<CelOverload>> functions;
    private final CelBudget budget;
    private @Nullable Local locals;

    Evaluation(
            Map<String, ?> values,
            Map<String, ValueType> types,
            Map<String, List<CelOverload>> functions,
            CelBudget budget) {
        this.values = values;
        this.types = types;
        this.functions = functions;
        this.budget = budget;
    }

    Object evaluate(CelExpr expr) {
        if (expr.getKind() == CelExpr.ExprKind.Kind.CONSTANT) {
            return constant(expr.constant());
        }
        budget.charge(1);
        return switch (expr.getKind()) {
            case IDENT -> variable(expr.ident().name());
            case SELECT -> select(expr.select());
            case CALL -> call(expr.call());
            case LIST -> list(expr.list());
            case MAP -> map(expr.map());
            case COMPREHENSION -> comprehension(expr.comprehension());
            default -> throw new CelException("messages cannot be constructed");
        };
    }

    private static Object constant(CelConstant constant) {
        return switch (constant.getKind()) {
            case BOOLEAN_VALUE -> constant.booleanValue();
            case INT64_VALUE -> constant.int64Value();
            case UINT64_VALUE -> constant.uint64Value();
            case DOUBLE_VALUE -> constant.doubleValue();
            case STRING_VALUE -> constant.stringValue();
            case BYTES_VALUE -> constant.bytesValue();
            default -> NullValue.NULL_VALUE;
        };
    }

    private Object variable(String name) {
        for (Local local = locals; local != null; local = local.outer) {
            if (local.name.equals(name)) {
                if (local.value instanceof CelException error) {
                    throw error;
                }
                return local.value;
            }
        }
        String global = name.startsWith(".") ? name.substring(1) : name;
        ValueType type = types.get(global);
        if (type == null) {
            // The check allows no other undeclared name.
            return new CelValues.TypeValue(global);
        }
        Object value = values.get(global);
        if (value == null) {
            throw new CelException("no such attribute(s): " + global);
        }
        return JsonValues.adapt(value instanceof Supplier<?> lazy ? lazy.get() : value, type);
    }

    private Object select(CelExpr.CelSelect select) {
        Object operand = evaluate(select.operand());
        return select.testOnly()
                ? find(operand, select.field()) != null
                : require(operand, select.field(), () -> new CelException.NoSuchField(select));
    }

    private Object index(Object container, Object key) {
        String problem = container instanceof List<?> ? "index out of bounds: " : "no such key: ";
        return require(container, key, () -> new CelException(problem + key));
    }

    private Object require(Object container, Object key, Supplier<CelException> missing) {
        Object found = find(container, key);
        if (container instanceof Optional<?>) {
            return Optional.ofNullable(found);
        }
        if (found == null) {
            budget.chargeText(CelValues.textLength(key));
            throw missing.get();
        }
        return found;
    }

    private @Nullable Object find(Object container, Object key) {
        return switch (container) {
            case Optional<?> optional -> optional.isEmpty() ? null : find(optional.get(), key);
            case Map<?, ?> map -> CelValues.lookUp(map, key, budget);
            case List<?> list -> {
                if (!(key instanceof Number at)
                        || at.doubleValue() != Math.rint(at.doubleValue())) {
                    throw new CelException(
                            "unsupported index type '" + CelValues.typeName(key) + "' in list");
                }
                yield at.longValue() >= 0 && at.longValue() < list.size()
                        ? list.get(at.intValue())
                        : null;
            }
            default -> {
                var _ = CelValues.checkKey(key);
                yield null;
            }
        };
    }

    private Object call(CelExpr.CelCall call) {
        List<CelExpr> args = call.args();
        return switch (call.function()) {
            case "_&&_" -> logical(args, false);
            case "_||_" -> logical(args, true);
            case "!_" -> !bool(evaluate(args.getFirst()));
            case "_?_:_" -> evaluate(args.get(bool(evaluate(args.getFirst())) ? 1 : 2));
            case "@not_strictly_false" -> !Boolean.FALSE.equals(valueOrError(args.getFirst()));
            case "_[_]" -> index(evaluate(args.getFirst()), evaluate(args.getLast()));
            case "_?._", "_[?_]" ->
                    Optional.ofNullable(find(evaluate(args.getFirst()), evaluate(args.getLast())));
            case "or", "orValue" -> {
                Optional<?> first = optional(evaluate(call.target().orElseThrow()));
                yield first.isEmpty()
                        ? evaluate(args.getFirst())
                        : call.function().equals("or") ? first : first.get();
            }
            default -> strictCall(call);
        };
    }

    /** Evaluates {@code &&} or {@code ||}. A decisive operand absorbs an error in the other one. */
    private boolean logical(List<CelExpr> operands, boolean decisive) {
        CelException failure = null;
        for (CelExpr operand : operands) {
            Object value = valueOrError(operand);
            if (value instanceof Boolean bool) {
                if (bool == decisive) {
                    return decisive;
                }
            } else if (failure == null) {
                failure =
                        value instanceof CelException error ? error : CelException.noSuchOverload();
            }
        }
        if (failure != null) {
            throw failure;
        }
        return !decisive;
    }

    private Object valueOrError(CelExpr expr) {
        try {
            return evaluate(expr);
        } catch (CelException.BudgetExceeded e) {
            throw e;
        } catch (CelException e) {
            budget.charge(ERROR_UNITS);
            return e;
        }
    }

    private Object strictCall(CelExpr.CelCall call) {
        List<Object> arguments = new ArrayList<>(call.args().size() + 1);
        call.target().ifPresent(target -> arguments.add(evaluate(target)));
        for (CelExpr argument : call.args()) {
            arguments.add(evaluate(argument));
        }
        if (!call.args().isEmpty() && isAccumulator(call.args().getFirst())) {
            if (arguments.getFirst() instanceof BuiltList list
                    && arguments.getLast() instanceof List<?> added) {
                budget.allocateElements(added.size());
                list.addAll(added);
                return list;
            }
            if (arguments.getFirst() instanceof BuiltMap map) {
                return insert(map, arguments);
            }
        }
        for (CelOverload overload : functions.getOrDefault(call.function(), List.of())) {
            if (overload.accepts(arguments)) {
                arguments.forEach(argument -> budget.chargeText(CelValues.textLength(argument)));
                return overload.body().apply(new CelOverload.Arguments(arguments, budget));
            }
        }
        return ExtensionFunctions.call(call.function(), arguments, budget)
                .orElseGet(
                        () -> StandardFunctions.call(call.function(), budget, arguments.toArray()));
    }

    /** Returns true for a macro's own variable, which no expression can name. */
    private static boolean isAccumulator(CelExpr expr) {
        return expr.getKind() == CelExpr.ExprKind.Kind.IDENT
                && expr.ident().name().equals("@result");
    }

    private Object insert(BuiltMap map, List<Object> arguments) {
        if (arguments.size() == 3) {
            put(map, arguments.get(1), arguments.get(2));
        } else if (arguments.get(1) instanceof Map<?, ?> entries) {
            entries.forEach((key, value) -> put(map, key, value));
        } else {
            throw CelException.noSuchOverload();
        }
        return map;
    }

    private void put(BuiltMap map, Object key, Object value) {
        budget.allocateElements(1);
        budget.chargeText(CelValues.textLength(key));
        if (map.put(CelValues.checkKey(key), value) != null) {
            throw new CelException("insert failed: key " + key + " already exists");
        }
    }

    private Object list(CelExpr.CelList literal) {
        budget.charge(LIST_UNITS + literal.elements().size());
        var list = new BuiltList();
        for (int i = 0; i < literal.elements().size(); i++) {
            Object element = evaluate(literal.elements().get(i));
            if (literal.optionalIndices().contains(i)) {
                optional(element).ifPresent(list::add);
            } else {
                list.add(element);
            }
        }
        return list;
    }

    private Object map(CelExpr.CelMap literal) {
        budget.charge(MAP_UNITS);
        var map = new BuiltMap();
        for (CelExpr.CelMap.Entry entry : literal.entries()) {
            Object key = evaluate(entry.key());
            Object value = evaluate(entry.value());
            if (entry.optionalEntry()) {
                optional(value).ifPresent(present -> put(map, key, present));
            } else {
                put(map, key, value);
            }
        }
        return map;
    }

    private Object comprehension(CelExpr.CelComprehension loop) {
        Object range = evaluate(loop.iterRange());
        Local outer = locals;
        var accumulator = new Local(loop.accuVar(), outer);
        accumulator.value = valueOrError(loop.accuInit());
        try {
            iterate(loop, range, accumulator);
            locals = accumulator;
            return evaluate(loop.result());
        } finally {
            locals = outer;
        }
    }

    private void iterate(CelExpr.CelComprehension loop, Object range, Local accumulator) {
        Iterable<?> items =
                switch (range) {
                    case List<?> list -> list;
                    case Map<?, ?> map -> map.entrySet();
                    default ->
                            throw new CelException(
                                    "got '"
                                            + CelValues.typeName(range)
                                            + "', expected iterable type");
                };
        var first = new Local(loop.iterVar(), accumulator);
        var second = new Local(loop.iterVar2(), first);
        locals = second;
        long position = 0;
        for (Object item : items) {
            budget.charge(1);
            if (item instanceof Map.Entry<?, ?> entry) {
                first.value = entry.getKey();
                second.value = entry.getValue();
            } else {
                first.value = loop.iterVar2().isEmpty() ? item : position++;
                second.value = item;
            }
            if (!bool(evaluate(loop.loopCondition()))) {
                return;
            }
            accumulator.value = valueOrError(loop.loopStep());
        }
    }

    private static boolean bool(Object value) {
        if (value instanceof Boolean bool) {
            return bool;
        }
        throw CelException.noSuchOverload();
    }

    static Optional<?> optional(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional;
        }
        throw CelException.noSuchOverload();
    }
}

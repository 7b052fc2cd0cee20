package dev.portolan.interpreters.cel;

import dev.cel.common.CelOptions;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.RuntimeEquality;
import dev.cel.runtime.RuntimeHelpers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** CEL's standard functions. Arithmetic, conversions and time come from cel-java. */
final class StandardFunctions {
    private static final int MAX_DURATION_CHARACTERS = 100;

    /** The cost of an exception with a stack trace. */
    private static final int FAILURE_UNITS = 200;

    private static final Map<String, List<CelFunctionBinding>> LIBRARY = library();

    private StandardFunctions() {}

    private static Map<String, List<CelFunctionBinding>> library() {
        CelOptions options = CelOptions.current().build();
        Map<String, CelFunctionBinding> byId = new HashMap<>();
        CelStandardFunctions.newBuilder()
                .build()
                .newFunctionBindings(
                        RuntimeEquality.create(RuntimeHelpers.create(), options), options)
                .forEach(binding -> byId.put(binding.getOverloadId(), binding));
        Map<String, List<CelFunctionBinding>> byFunction = new HashMap<>();
        for (var function : dev.cel.checker.CelStandardDeclarations.StandardFunction.values()) {
            byFunction.put(
                    function.functionName(),
                    function.functionDecl().overloads().stream()
                            .flatMap(overload -> Stream.ofNullable(byId.get(overload.overloadId())))
                            .toList());
        }
        return byFunction;
    }

    static Object call(String function, CelBudget budget, Object... arguments) {
        Object first = arguments[0];
        Object last = arguments[arguments.length - 1];
        return switch (function) {
            case "_==_" -> CelValues.equal(first, last, budget);
            case "_!=_" -> !CelValues.equal(first, last, budget);
            case "_<_" -> CelValues.compare(first, last, budget) < 0;
            case "_<=_" -> CelValues.compare(first, last, budget) <= 0;
            case "_>_" -> CelValues.compare(first, last, budget) > 0;
            case "_>=_" -> CelValues.compare(first, last, budget) >= 0;
            case "@in" -> contains(last, first, budget);
            case "type" -> new CelValues.TypeValue(CelValues.typeName(first));
            case "dyn" -> first;
            case "_+_" -> add(first, last, budget);
            case "matches" ->
                    BoundedRegex.compile(text(last), budget).isFoundIn(text(first), budget);
            case "contains" -> StringFunctions.find(text(first), text(last), 0, budget) >= 0;
            case "duration" ->
                    first instanceof String text
                            ? duration(text)
                            : callLibrary(function, budget, arguments);
            default -> callLibrary(function, budget, arguments);
        };
    }

    static Duration duration(String text) {
        try {
            if (text.length() <= MAX_DURATION_CHARACTERS) {
                return RuntimeHelpers.createJavaDurationFromString(text);
            }
        } catch (RuntimeException e) {
            throw new CelException(
                    "type conversion error from 'string' to 'google.protobuf.Duration'");
        }
        throw new CelException("a duration has at most " + MAX_DURATION_CHARACTERS + " characters");
    }

    static String text(Object value) {
        if (value instanceof String text) {
            return text;
        }
        throw CelException.noSuchOverload();
    }

    private static boolean contains(Object container, Object value, CelBudget budget) {
        return switch (container) {
            case List<?> list -> CelValues.indexOf(list, value, budget) >= 0;
            case Map<?, ?> map -> CelValues.lookUp(map, value, budget) != null;
            default -> throw CelException.noSuchOverload();
        };
    }

    private static Object add(Object left, Object right, CelBudget budget) {
        if (left instanceof List<?> head && right instanceof List<?> tail) {
            budget.allocateElements((long) head.size() + tail.size());
            List<Object> sum = new ArrayList<>(head);
            sum.addAll(tail);
            return sum;
        }
        return callLibrary("_+_", budget, left, right);
    }

    private static Object callLibrary(String function, CelBudget budget, Object... arguments) {
        long characters = 0;
        for (Object argument : arguments) {
            characters += CelValues.textLength(argument);
        }
        switch (function) {
            case "_+_", "bytes", "string" -> budget.allocateText(characters);
            case "startsWith", "endsWith" -> budget.chargeText(CelValues.textLength(arguments[1]));
            default -> budget.chargeText(characters);
        }
        for (CelFunctionBinding binding : LIBRARY.getOrDefault(function, List.of())) {
            if (dev.cel.runtime.CelFunctionOverload.canHandle(
                    arguments, binding.getArgTypes(), true)) {
                try {
                    return binding.getDefinition().apply(arguments);
                } catch (CelEvaluationException | RuntimeException e) {
                    budget.charge(FAILURE_UNITS);
                    throw new CelException(describe(function, arguments[0], e));
                }
            }
        }
        throw CelException.noSuchOverload();
    }

    /** Words the common failures as Kubernetes does. */
    private static String describe(String function, Object argument, Exception failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("by zero")) {
            return function.equals("_%_") ? "modulus by zero" : "division by zero";
        }
        if (argument instanceof String
                && Set.of("int", "uint", "double", "bool").contains(function)) {
            return "type conversion error from 'string' to '" + function + "'";
        }
        return message.contains("overflow") ? "integer overflow" : message;
    }
}

package dev.portolan.dns.expression;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The functions and variables that a plugin offers to its expressions, in addition to the built-in
 * functions. Immutable.
 *
 * @param <C> the evaluation context
 */
public final class ExpressionEnvironment<C> {
    /**
     * The keywords and built-in functions of expr-lang, including those that are not implemented.
     */
    private static final Set<String> RESERVED_NAMES =
            Set.of(
                    """
                    true false nil not in or and matches contains startsWith endsWith let if else
                    all none any one filter map find findIndex findLast findLastIndex count sum groupBy sortBy reduce
                    len type abs ceil floor round int float string max min mean median now duration date timezone
                    trim trimPrefix trimSuffix upper lower split splitAfter replace repeat join indexOf lastIndexOf hasPrefix hasSuffix
                    toJSON fromJSON toBase64 fromBase64 first last get take keys values toPairs fromPairs reverse uniq concat flatten sort
                    bitand bitor bitxor bitnand bitshl bitshr bitushr bitnot
                    """
                            .split("\\s+"));

    private final Map<String, Signature<C>> functions;
    private final Map<String, Variable<C>> variables;

    private ExpressionEnvironment(
            Map<String, Signature<C>> functions, Map<String, Variable<C>> variables) {
        this.functions = Map.copyOf(functions);
        this.variables = Map.copyOf(variables);
    }

    /**
     * The implementation of a function.
     *
     * @param <C> the evaluation context
     */
    @FunctionalInterface
    public interface FunctionBody<C> {
        /**
         * Calls the function.
         *
         * @param arguments the evaluated arguments, one for each declared parameter
         * @throws ExpressionException if the arguments are invalid
         */
        Object call(C context, List<Object> arguments);

        /**
         * Returns an equivalent body that may have preprocessed its constant arguments.
         *
         * @param constants the value of each argument, or empty if it is not known at compile time
         */
        default FunctionBody<C> specialize(List<Optional<Object>> constants) {
            return this;
        }
    }

    record Signature<C>(List<ValueKind> parameters, ValueKind result, FunctionBody<C> body) {}

    record Variable<C>(ValueKind kind, Function<C, Object> value) {}

    public static <C> ExpressionEnvironment<C> empty() {
        return new ExpressionEnvironment<>(Map.of(), Map.of());
    }

    /** Returns a copy with an additional function. */
    public ExpressionEnvironment<C> withFunction(
            String name, List<ValueKind> parameters, ValueKind result, FunctionBody<C> body) {
        Map<String, Signature<C>> extended = new HashMap<>(functions);
        extended.put(name, new Signature<>(List.copyOf(parameters), result, body));
        return new ExpressionEnvironment<>(extended, variables);
    }

    /** Returns a copy with an additional function that takes no arguments. */
    public ExpressionEnvironment<C> withFunction(
            String name, ValueKind result, Function<C, Object> value) {
        return withFunction(name, List.of(), result, (context, arguments) -> value.apply(context));
    }

    /** Returns a copy with an additional variable. */
    public ExpressionEnvironment<C> withVariable(
            String name, ValueKind kind, Function<C, Object> value) {
        Map<String, Variable<C>> extended = new HashMap<>(variables);
        extended.put(name, new Variable<>(kind, value));
        return new ExpressionEnvironment<>(functions, extended);
    }

    /** Returns true if a keyword, function or variable has this name. */
    public boolean defines(String name) {
        return RESERVED_NAMES.contains(name)
                || functions.containsKey(name)
                || variables.containsKey(name);
    }

    Optional<Signature<C>> findFunction(String name) {
        return Optional.ofNullable(functions.get(name));
    }

    Optional<Variable<C>> findVariable(String name) {
        return Optional.ofNullable(variables.get(name));
    }
}

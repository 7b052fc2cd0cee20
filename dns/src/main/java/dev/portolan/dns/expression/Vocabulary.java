package dev.portolan.dns.expression;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The functions and variables that a plugin offers to its expressions, in addition to the built-in functions. Immutable.
 * @param <C> the evaluation context
 */
public final class Vocabulary<C> {
    private final Map<String, Signature<C>> functions;
    private final Map<String, Variable<C>> variables;

    private Vocabulary(Map<String, Signature<C>> functions, Map<String, Variable<C>> variables) {
        this.functions = Map.copyOf(functions);
        this.variables = Map.copyOf(variables);
    }

    /**
 * The implementation of a function.
 * @param <C> the evaluation context
 */
    @FunctionalInterface
    public interface Body<C> {
        /**
 * Calls the function.
 * @param arguments the evaluated arguments, one for each declared parameter
 * @throws ExpressionException if the arguments are invalid
 */
        Object call(C context, List<Object> arguments);

        /**
 * Returns an equivalent body that may have preprocessed its constant arguments.
 * @param constants the value of each argument, or empty if it is not known at compile time
 */
        default Body<C> preparedFor(List<Optional<Object>> constants) {
            return this;
        }
    }

    record Signature<C>(List<Kind> parameters, Kind result, Body<C> body) {}

    record Variable<C>(Kind kind, Function<C, Object> value) {}

    public static <C> Vocabulary<C> empty() {
        return new Vocabulary<>(Map.of(), Map.of());
    }

    /**
 * Returns a copy with an additional function.
 */
    public Vocabulary<C> function(String name, List<Kind> parameters, Kind result, Body<C> body) {
        Map<String, Signature<C>> more = new HashMap<>(functions);
        more.put(name, new Signature<>(List.copyOf(parameters), result, body));
        return new Vocabulary<>(more, variables);
    }

    /**
 * Returns a copy with an additional function that takes no arguments.
 */
    public Vocabulary<C> function(String name, Kind result, Function<C, Object> value) {
        return function(name, List.of(), result, (context, arguments) -> value.apply(context));
    }

    /**
 * Returns a copy with an additional variable.
 */
    public Vocabulary<C> variable(String name, Kind kind, Function<C, Object> value) {
        Map<String, Variable<C>> more = new HashMap<>(variables);
        more.put(name, new Variable<>(kind, value));
        return new Vocabulary<>(functions, more);
    }

    /**
 * Returns true if a function or variable has this name.
 */
    public boolean has(String name) {
        return functions.containsKey(name) || variables.containsKey(name);
    }

    Optional<Signature<C>> functionNamed(String name) {
        return Optional.ofNullable(functions.get(name));
    }

    Optional<Variable<C>> variableNamed(String name) {
        return Optional.ofNullable(variables.get(name));
    }
}

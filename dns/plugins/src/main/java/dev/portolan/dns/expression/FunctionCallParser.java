package dev.portolan.dns.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses and type-checks function calls in an expression. Functions of the environment take
 * precedence over built-in ones.
 */
final class FunctionCallParser<C> {
    private final ExpressionParser<C> parser;
    private final ExpressionEnvironment<C> environment;

    FunctionCallParser(ExpressionParser<C> parser, ExpressionEnvironment<C> environment) {
        this.parser = parser;
        this.environment = environment;
    }

    /**
     * Parses a call, starting at its opening parenthesis.
     *
     * @param piped the left operand of {@code |}, if any, which becomes the first argument
     */
    ExpressionNode<C> parseCall(ExpressionToken name, Optional<ExpressionNode<C>> piped) {
        parser.expect("(");
        Optional<ExpressionEnvironment.Signature<C>> signature =
                environment.findFunction(name.text());
        if (signature.isPresent()) {
            return bindEnvironmentFunction(name, signature.get(), parseArguments(piped));
        }
        Optional<ListFunction> listFunction = ListFunction.find(name.text());
        if (listFunction.isPresent()) {
            return parseListFunction(name, listFunction.get(), piped);
        }
        BuiltinFunction builtin = BuiltinFunction.BY_NAME.get(name.text());
        if (builtin == null) {
            throw parser.errorAt("unknown function " + name.text(), name);
        }
        List<ExpressionNode<C>> arguments = parseArguments(piped);
        checkArguments(name, arguments, builtin.parameters(), builtin.minArguments());
        return ExpressionNode.of(
                builtin.result(), scope -> builtin.body().apply(evaluateAll(arguments, scope)));
    }

    private ExpressionNode<C> bindEnvironmentFunction(
            ExpressionToken name,
            ExpressionEnvironment.Signature<C> signature,
            List<ExpressionNode<C>> arguments) {
        checkArguments(name, arguments, signature.parameters(), signature.parameters().size());
        ExpressionEnvironment.FunctionBody<C> body =
                signature
                        .body()
                        .specialize(arguments.stream().map(ExpressionNode::constant).toList());
        if (arguments.isEmpty()) {
            return ExpressionNode.of(
                    signature.result(), scope -> body.call(scope.context(), List.of()));
        }
        return ExpressionNode.of(
                signature.result(),
                scope -> body.call(scope.context(), evaluateAll(arguments, scope)));
    }

    /** Parses the arguments of a higher-order function such as {@code any(list, predicate)}. */
    private ExpressionNode<C> parseListFunction(
            ExpressionToken name, ListFunction listFunction, Optional<ExpressionNode<C>> piped) {
        ExpressionNode<C> list = piped.orElseGet(parser::parseExpression);
        parser.requireKind(list, ValueKind.LIST, name);
        if (piped.isEmpty()) {
            parser.expect(",");
        }
        ExpressionToken closureStart = parser.current();
        ExpressionNode<C> closure = parser.parseClosure();
        parser.expect(")");
        if (listFunction != ListFunction.MAP) {
            parser.requireKind(closure, ValueKind.BOOL, closureStart);
        }
        return ExpressionNode.of(
                listFunction.resultKind(),
                scope -> {
                    if (list.evaluate(scope) instanceof List<?> elements) {
                        return listFunction.apply(elements, closure, scope);
                    }
                    throw new ExpressionException(name.text() + " expects a list");
                });
    }

    private List<ExpressionNode<C>> parseArguments(Optional<ExpressionNode<C>> piped) {
        List<ExpressionNode<C>> arguments = new ArrayList<>();
        piped.ifPresent(arguments::add);
        arguments.addAll(parser.parseValuesUntil(")"));
        return arguments;
    }

    private void checkArguments(
            ExpressionToken name,
            List<ExpressionNode<C>> arguments,
            List<ValueKind> kinds,
            int minArguments) {
        if (arguments.size() < minArguments || arguments.size() > kinds.size()) {
            throw parser.errorAt(
                    "%s takes %d arguments, not %d"
                            .formatted(name.text(), kinds.size(), arguments.size()),
                    name);
        }
        for (int i = 0; i < arguments.size(); i++) {
            parser.requireKind(arguments.get(i), kinds.get(i), name);
        }
    }

    private static <C> List<Object> evaluateAll(
            List<ExpressionNode<C>> arguments, EvaluationScope<C> scope) {
        List<Object> values = new ArrayList<>(arguments.size());
        for (ExpressionNode<C> argument : arguments) {
            values.add(argument.evaluate(scope));
        }
        return values;
    }
}

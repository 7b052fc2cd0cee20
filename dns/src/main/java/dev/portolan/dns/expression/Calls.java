package dev.portolan.dns.expression;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses and type-checks function calls in an expression. Functions of the environment take precedence over built-in ones.
 */
final class Calls<C> {
    private final Parser<C> parser;
    private final Vocabulary<C> vocabulary;

    Calls(Parser<C> parser, Vocabulary<C> vocabulary) {
        this.parser = parser;
        this.vocabulary = vocabulary;
    }

    /**
 * Parses a call, starting at its opening parenthesis.
 * @param piped the left operand of {@code |}, if any, which becomes the first argument
 */
    Node<C> call(Lexeme name, Optional<Node<C>> piped) {
        parser.expect("(");
        Optional<Vocabulary.Signature<C>> own = vocabulary.functionNamed(name.text());
        if (own.isPresent()) {
            return own(name, own.get(), arguments(piped));
        }
        Optional<Walk> walk = Walk.named(name.text());
        if (walk.isPresent()) {
            return walk(name, walk.get(), piped);
        }
        Builtin builtin = Builtin.ALL.get(name.text());
        if (builtin == null) {
            throw parser.problem("unknown function " + name.text(), name);
        }
        List<Node<C>> arguments = arguments(piped);
        check(name, arguments, builtin.parameters(), builtin.needed());
        return Node.of(builtin.result(), scope -> builtin.body().apply(values(arguments, scope)));
    }

    private Node<C> own(Lexeme name, Vocabulary.Signature<C> signature, List<Node<C>> arguments) {
        check(name, arguments, signature.parameters(), signature.parameters().size());
        Vocabulary.Body<C> body =
                signature.body().preparedFor(arguments.stream().map(Node::constant).toList());
        if (arguments.isEmpty()) {
            return Node.of(signature.result(), scope -> body.call(scope.context(), List.of()));
        }
        return Node.of(
                signature.result(), scope -> body.call(scope.context(), values(arguments, scope)));
    }

    /**
 * Parses the arguments of a higher-order function such as {@code any(list, predicate)}.
 */
    private Node<C> walk(Lexeme name, Walk walk, Optional<Node<C>> piped) {
        Node<C> list = piped.orElseGet(parser::whole);
        parser.wanted(list, Kind.LIST, name);
        if (piped.isEmpty()) {
            parser.expect(",");
        }
        Lexeme place = parser.current();
        Node<C> each = parser.forElements();
        parser.expect(")");
        if (walk != Walk.MAP) {
            parser.wanted(each, Kind.BOOL, place);
        }
        return Node.of(
                walk.result(),
                scope -> {
                    if (list.value(scope) instanceof List<?> elements) {
                        return walk.over(elements, each, scope);
                    }
                    throw new ExpressionException(name.text() + " expects a list");
                });
    }

    private List<Node<C>> arguments(Optional<Node<C>> piped) {
        List<Node<C>> arguments = new ArrayList<>();
        piped.ifPresent(arguments::add);
        arguments.addAll(parser.valuesUntil(")"));
        return arguments;
    }

    private void check(Lexeme name, List<Node<C>> arguments, List<Kind> kinds, int needed) {
        if (arguments.size() < needed || arguments.size() > kinds.size()) {
            throw parser.problem(
                    "%s takes %d arguments, not %d"
                            .formatted(name.text(), kinds.size(), arguments.size()),
                    name);
        }
        for (int i = 0; i < arguments.size(); i++) {
            parser.wanted(arguments.get(i), kinds.get(i), name);
        }
    }

    private static <C> List<Object> values(List<Node<C>> arguments, Scope<C> scope) {
        List<Object> values = new ArrayList<>(arguments.size());
        for (Node<C> argument : arguments) {
            values.add(argument.value(scope));
        }
        return values;
    }
}

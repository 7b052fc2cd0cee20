package dev.portolan.dns.plugin.view;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.expression.Expression;
import dev.portolan.dns.expression.ExpressionException;
import dev.portolan.dns.expression.QueryVocabulary;
import dev.portolan.dns.expression.Vocabulary;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses the Corefile directive {@code view NAME { expr EXPRESSION }}, which restricts a server block to matching queries.
 */
public final class ViewSetup implements PluginSetup {
    private static final Vocabulary<Request> VOCABULARY = QueryVocabulary.of(Function.identity());

    @Override
    public String name() {
        return "view";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        String view = directive.onlyWord();
        List<Expression<Request>> conditions = new ArrayList<>();
        for (Directive line : directive.block()) {
            if (!line.word().equals("expr")) {
                throw directive.unknown(line);
            }
            conditions.add(condition(line));
        }
        List<Expression<Request>> all = List.copyOf(conditions);
        input.parts().view(request -> wants(all, request));
        return Optional.of(new ViewPlugin(view));
    }

    private static Expression<Request> condition(Directive line) {
        try {
            return Expression.compile(String.join(" ", line.words()), VOCABULARY);
        } catch (ExpressionException e) {
            throw line.problem(String.valueOf(e.getMessage()));
        }
    }

    /**
 * Evaluates the conditions. Runs for every query that could be routed to this server block.
 */
    private static boolean wants(List<Expression<Request>> conditions, Request request) {
        for (Expression<Request> condition : conditions) {
            if (!condition.holds(request)) {
                return false;
            }
        }
        return true;
    }
}

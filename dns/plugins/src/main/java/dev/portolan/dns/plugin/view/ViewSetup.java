package dev.portolan.dns.plugin.view;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.expression.CompiledExpression;
import dev.portolan.dns.expression.ExpressionEnvironment;
import dev.portolan.dns.expression.ExpressionException;
import dev.portolan.dns.expression.QueryFunctions;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses the Corefile directive {@code view NAME { expr EXPRESSION }}, which restricts a server
 * block to matching queries.
 */
public final class ViewSetup implements PluginSetup {
    private static final ExpressionEnvironment<Request> ENVIRONMENT =
            QueryFunctions.environment(Function.identity());

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        String viewName = directive.singleArg();
        List<CompiledExpression<Request>> conditions = new ArrayList<>();
        for (Directive line : directive.block()) {
            if (!line.keyword().equals("expr")) {
                throw line.unknownProperty();
            }
            conditions.add(compileCondition(line));
        }
        List<CompiledExpression<Request>> filter = List.copyOf(conditions);
        input.context().setViewFilter(request -> allMatch(filter, request));
        return Optional.of(new ViewPlugin(viewName));
    }

    private static CompiledExpression<Request> compileCondition(Directive line) {
        try {
            return CompiledExpression.compile(String.join(" ", line.argValues()), ENVIRONMENT);
        } catch (ExpressionException e) {
            throw line.error(String.valueOf(e.getMessage()));
        }
    }

    /** Evaluates the conditions. Runs for every query that could be routed to this server block. */
    private static boolean allMatch(List<CompiledExpression<Request>> conditions, Request request) {
        for (CompiledExpression<Request> condition : conditions) {
            if (!condition.isTrue(request)) {
                return false;
            }
        }
        return true;
    }
}

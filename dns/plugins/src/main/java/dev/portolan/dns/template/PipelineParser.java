package dev.portolan.dns.template;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Parses the tokens of a Go template action into a pipeline. */
final class PipelineParser {
    private final TemplateSegment.Action action;
    private final List<TemplateToken> tokens;
    private final GoTemplateFunctions functions;
    private final Set<String> variables;
    private final String text;
    private int position;

    /**
     * Creates a parser for one action.
     *
     * @param firstToken the index of the first token after any keywords
     * @param variables the variables in scope; the parser adds newly declared ones
     */
    PipelineParser(
            TemplateSegment.Action action,
            int firstToken,
            GoTemplateFunctions functions,
            Set<String> variables,
            String text) {
        this.action = action;
        this.tokens = action.tokens();
        this.position = firstToken;
        this.functions = functions;
        this.variables = variables;
        this.text = text;
    }

    TemplatePipeline parse() {
        TemplatePipeline pipeline = parsePipeline();
        if (position < tokens.size()) {
            throw unexpected();
        }
        return pipeline;
    }

    private TemplatePipeline parsePipeline() {
        List<String> targets = parseAssignmentTargets();
        boolean declares = !targets.isEmpty() && tokens.get(position - 1).is(":=");
        List<TemplatePipeline.Command> commands = new ArrayList<>();
        do {
            commands.add(parseCommand());
        } while (accept("|"));
        for (String target : targets) {
            if (!declares && !variables.contains(target)) {
                throw new TemplateException("unknown variable $" + target, text, action.position());
            }
            variables.add(target);
        }
        return new TemplatePipeline(targets, declares, List.copyOf(commands));
    }

    /**
     * Parses {@code $x :=}, {@code $x =} or {@code $i, $x :=}. Consumes nothing if there is no
     * assignment.
     */
    private List<String> parseAssignmentTargets() {
        int start = position;
        List<String> targets = new ArrayList<>();
        while (position < tokens.size()
                && tokens.get(position).type() == TemplateToken.Type.VARIABLE) {
            targets.add(tokens.get(position++).text());
            if (accept(":=") || accept("=")) {
                return List.copyOf(targets);
            }
            if (!accept(",")) {
                break;
            }
        }
        position = start;
        return List.of();
    }

    private TemplatePipeline.Command parseCommand() {
        TemplateOperand operand = parseOperand();
        List<TemplateOperand> arguments = new ArrayList<>();
        while (position < tokens.size()
                && !tokens.get(position).is("|")
                && !tokens.get(position).is(")")) {
            arguments.add(parseOperand());
        }
        if (!arguments.isEmpty()
                && !(operand instanceof TemplateOperand.Function)
                && !(operand instanceof TemplateOperand.FieldChain)) {
            throw new TemplateException(
                    "cannot pass arguments to a non-function", text, action.position());
        }
        return new TemplatePipeline.Command(operand, List.copyOf(arguments));
    }

    private TemplateOperand parseOperand() {
        if (position >= tokens.size()) {
            throw new TemplateException("missing value", text, action.position());
        }
        TemplateToken token = tokens.get(position);
        position++;
        TemplateOperand receiver =
                switch (token.type()) {
                    case LITERAL -> new TemplateOperand.Constant(token.value());
                    case DOT -> new TemplateOperand.Dot();
                    case FIELD -> {
                        position--;
                        yield new TemplateOperand.Dot();
                    }
                    case VARIABLE -> resolveVariable(token);
                    case NAME -> resolveFunction(token);
                    case SYMBOL -> parseParenthesized(token);
                };
        List<String> fields = parseFields(token.type() == TemplateToken.Type.FIELD);
        return fields.isEmpty() ? receiver : new TemplateOperand.FieldChain(receiver, fields);
    }

    private TemplateOperand resolveVariable(TemplateToken token) {
        if (!variables.contains(token.text())) {
            throw errorAt(token, "unknown variable $" + token.text());
        }
        return new TemplateOperand.Variable(token.text());
    }

    private TemplateOperand resolveFunction(TemplateToken token) {
        return functions
                .find(token.text())
                .map(TemplateOperand.Function::new)
                .orElseThrow(() -> errorAt(token, "unknown function " + token.text()));
    }

    private TemplateOperand parseParenthesized(TemplateToken symbol) {
        if (!symbol.is("(")) {
            position--;
            throw unexpected();
        }
        TemplatePipeline inner = parsePipeline();
        if (!accept(")")) {
            throw errorAt(symbol, "unclosed parenthesis");
        }
        return new TemplateOperand.Parenthesized(inner);
    }

    private List<String> parseFields(boolean startsWithField) {
        List<String> fields = new ArrayList<>();
        while (position < tokens.size()
                && tokens.get(position).type() == TemplateToken.Type.FIELD
                && (tokens.get(position).adjacent() || (startsWithField && fields.isEmpty()))) {
            fields.add(tokens.get(position++).text());
        }
        return List.copyOf(fields);
    }

    private boolean accept(String symbol) {
        boolean found = position < tokens.size() && tokens.get(position).is(symbol);
        if (found) {
            position++;
        }
        return found;
    }

    private TemplateException unexpected() {
        TemplateToken token = tokens.get(position);
        return errorAt(token, "unexpected '" + token.text() + "'");
    }

    private TemplateException errorAt(TemplateToken token, String message) {
        return new TemplateException(message, text, token.position());
    }
}

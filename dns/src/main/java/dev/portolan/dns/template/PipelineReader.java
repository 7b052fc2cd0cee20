package dev.portolan.dns.template;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Parses the tokens of a Go template action into a pipeline.
 */
final class PipelineReader {
    private final Piece.Action action;
    private final List<Word> words;
    private final Functions functions;
    private final Set<String> variables;
    private final String text;
    private int at;

    /**
 * Creates a parser for one action.
 * @param first the index of the first token after any keywords
 * @param variables the variables in scope; the parser adds newly declared ones
 */
    PipelineReader(
            Piece.Action action,
            int first,
            Functions functions,
            Set<String> variables,
            String text) {
        this.action = action;
        this.words = action.words();
        this.at = first;
        this.functions = functions;
        this.variables = variables;
        this.text = text;
    }

    Pipeline read() {
        Pipeline pipeline = pipeline();
        if (at < words.size()) {
            throw unexpected();
        }
        return pipeline;
    }

    private Pipeline pipeline() {
        List<String> targets = targets();
        boolean declares = !targets.isEmpty() && words.get(at - 1).is(":=");
        List<Pipeline.Command> commands = new ArrayList<>();
        do {
            commands.add(command());
        } while (skip("|"));
        for (String target : targets) {
            if (!declares && !variables.contains(target)) {
                throw new TemplateException("unknown variable $" + target, text, action.at());
            }
            variables.add(target);
        }
        return new Pipeline(targets, declares, List.copyOf(commands));
    }

    /**
 * Parses {@code $x :=}, {@code $x =} or {@code $i, $x :=}. Consumes nothing if there is no assignment.
 */
    private List<String> targets() {
        int start = at;
        List<String> targets = new ArrayList<>();
        while (at < words.size() && words.get(at).type() == Word.Type.VARIABLE) {
            targets.add(words.get(at++).text());
            if (skip(":=") || skip("=")) {
                return List.copyOf(targets);
            }
            if (!skip(",")) {
                break;
            }
        }
        at = start;
        return List.of();
    }

    private Pipeline.Command command() {
        Operand operand = operand();
        List<Operand> arguments = new ArrayList<>();
        while (at < words.size() && !words.get(at).is("|") && !words.get(at).is(")")) {
            arguments.add(operand());
        }
        if (!arguments.isEmpty()
                && !(operand instanceof Operand.Function)
                && !(operand instanceof Operand.Chain)) {
            throw new TemplateException(
                    "cannot pass arguments to a non-function", text, action.at());
        }
        return new Pipeline.Command(operand, List.copyOf(arguments));
    }

    private Operand operand() {
        if (at >= words.size()) {
            throw new TemplateException("missing value", text, action.at());
        }
        Word word = words.get(at);
        at++;
        Operand start =
                switch (word.type()) {
                    case LITERAL -> new Operand.Constant(word.value());
                    case DOT -> new Operand.Dot();
                    case FIELD -> {
                        at--;
                        yield new Operand.Dot();
                    }
                    case VARIABLE -> variable(word);
                    case NAME ->
                            new Operand.Function(
                                    functions
                                            .named(word.text())
                                            .orElseThrow(() ->
                                                    new TemplateException(
                                                            "unknown function " + word.text(),
                                                            text,
                                                            word.at())));
                    case SIGN -> group(word);
                };
        List<String> fields = fields(word.type() == Word.Type.FIELD);
        return fields.isEmpty() ? start : new Operand.Chain(start, fields);
    }

    private Operand variable(Word word) {
        if (!variables.contains(word.text())) {
            throw new TemplateException("unknown variable $" + word.text(), text, word.at());
        }
        return new Operand.Variable(word.text());
    }

    private Operand group(Word sign) {
        if (!sign.is("(")) {
            at--;
            throw unexpected();
        }
        Pipeline inner = pipeline();
        if (!skip(")")) {
            throw new TemplateException("unclosed parenthesis", text, sign.at());
        }
        return new Operand.Group(inner);
    }

    private List<String> fields(boolean startsHere) {
        List<String> fields = new ArrayList<>();
        while (at < words.size()
                && words.get(at).type() == Word.Type.FIELD
                && (words.get(at).joined() || (startsHere && fields.isEmpty()))) {
            fields.add(words.get(at++).text());
        }
        return List.copyOf(fields);
    }

    private boolean skip(String sign) {
        boolean found = at < words.size() && words.get(at).is(sign);
        if (found) {
            at++;
        }
        return found;
    }

    private TemplateException unexpected() {
        Word word = words.get(at);
        return new TemplateException("unexpected '" + word.text() + "'", text, word.at());
    }
}

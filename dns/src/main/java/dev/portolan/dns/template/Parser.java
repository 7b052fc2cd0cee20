package dev.portolan.dns.template;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A recursive-descent parser that builds the syntax tree of a Go template.
 */
final class Parser {
    /**
 * Keywords of Go templates that a single-line record does not need.
 */
    private static final Set<String> UNAVAILABLE =
            Set.of("define", "template", "block", "break", "continue");

    private final String text;
    private final List<Piece> pieces;
    private final Functions functions;
    private final Set<String> variables = new HashSet<>(Set.of(""));
    private int at;

    private Parser(String text, Functions functions) {
        this.text = text;
        this.pieces = Lexer.read(text);
        this.functions = functions;
    }

    static List<Step> parse(String text, Functions functions) {
        var parser = new Parser(text, functions);
        List<Step> steps = parser.steps();
        if (parser.at < parser.pieces.size()) {
            Piece.Action end = (Piece.Action) parser.pieces.get(parser.at);
            throw new TemplateException("unexpected {{" + end.keyword() + "}}", text, end.at());
        }
        return steps;
    }

    /**
 * Parses nodes up to the end of input, or the {@code end} or {@code else} of the enclosing block.
 */
    private List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        while (at < pieces.size()) {
            switch (pieces.get(at)) {
                case Piece.Text copied -> {
                    steps.add(new Step.Text(copied.text()));
                    at++;
                }
                case Piece.Action action -> {
                    if (action.keyword().equals("end") || action.keyword().equals("else")) {
                        return steps;
                    }
                    at++;
                    steps.add(step(action));
                }
            }
        }
        return steps;
    }

    private Step step(Piece.Action action) {
        String keyword = action.keyword();
        if (UNAVAILABLE.contains(keyword)) {
            throw new TemplateException(
                    keyword + " is not available in Portolan", text, action.at());
        }
        return switch (keyword) {
            case "if", "with", "range" -> choice(keyword, action, action);
            default -> new Step.Value(pipeline(action, 0));
        };
    }

    /**
 * Parses an {@code if}, {@code with} or {@code range} block.
 * @param start the first action of an {@code else if} chain, whose branches share one {@code end}
 */
    private Step choice(String keyword, Piece.Action action, Piece.Action start) {
        int first = action.keyword().equals("else") ? 2 : 1;
        Set<String> outer = Set.copyOf(variables);
        Pipeline pipeline = pipeline(action, first);
        List<Step> then = steps();
        List<Step> otherwise = otherwise(keyword, start);
        variables.retainAll(outer);
        return switch (keyword) {
            case "if" -> new Step.If(pipeline, then, otherwise);
            case "with" -> new Step.With(pipeline, then, otherwise);
            default -> new Step.Range(pipeline, then, otherwise);
        };
    }

    private List<Step> otherwise(String keyword, Piece.Action start) {
        if (at >= pieces.size() || !(pieces.get(at) instanceof Piece.Action next)) {
            throw new TemplateException("no {{end}} for {{" + keyword + "}}", text, start.at());
        }
        at++;
        if (next.keyword().equals("end")) {
            only(next, 1);
            return List.of();
        }
        if (next.words().size() > 1 && next.words().get(1).text().equals(keyword)) {
            return List.of(choice(keyword, next, start));
        }
        only(next, 1);
        List<Step> otherwise = steps();
        if (at >= pieces.size()
                || !(pieces.get(at) instanceof Piece.Action end)
                || !end.keyword().equals("end")) {
            throw new TemplateException("no {{end}} for {{" + keyword + "}}", text, start.at());
        }
        only(end, 1);
        at++;
        return otherwise;
    }

    private void only(Piece.Action action, int words) {
        if (action.words().size() > words) {
            throw unexpected(action, words);
        }
    }

    private Pipeline pipeline(Piece.Action action, int first) {
        Pipeline pipeline = new PipelineReader(action, first, functions, variables, text).read();
        if (pipeline.variables().size() > 1 && !action.keyword().equals("range")) {
            throw new TemplateException("only range can declare two variables", text, action.at());
        }
        return pipeline;
    }

    private TemplateException unexpected(Piece.Action action, int word) {
        return new TemplateException("unexpected token", text, action.words().get(word).at());
    }
}

package dev.portolan.dns.template;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A recursive-descent parser that builds the syntax tree of a Go template. */
final class TemplateParser {
    /** Keywords of Go templates that a single-line record does not need. */
    private static final Set<String> UNSUPPORTED_KEYWORDS =
            Set.of("define", "template", "block", "break", "continue");

    private final String text;
    private final List<TemplateSegment> segments;
    private final GoTemplateFunctions functions;
    private final Set<String> variables = new HashSet<>(Set.of(""));
    private int position;

    private TemplateParser(String text, GoTemplateFunctions functions) {
        this.text = text;
        this.segments = TemplateLexer.tokenize(text);
        this.functions = functions;
    }

    static List<TemplateNode> parse(String text, GoTemplateFunctions functions) {
        var parser = new TemplateParser(text, functions);
        List<TemplateNode> nodes = parser.parseNodes();
        if (parser.position < parser.segments.size()) {
            TemplateSegment.Action end =
                    (TemplateSegment.Action) parser.segments.get(parser.position);
            throw new TemplateException(
                    "unexpected {{" + end.keyword() + "}}", text, end.position());
        }
        return nodes;
    }

    /**
     * Parses nodes up to the end of input, or the {@code end} or {@code else} of the enclosing
     * block.
     */
    private List<TemplateNode> parseNodes() {
        List<TemplateNode> nodes = new ArrayList<>();
        while (position < segments.size()) {
            switch (segments.get(position)) {
                case TemplateSegment.Text literal -> {
                    nodes.add(new TemplateNode.Text(literal.text()));
                    position++;
                }
                case TemplateSegment.Action action -> {
                    if (action.keyword().equals("end") || action.keyword().equals("else")) {
                        return nodes;
                    }
                    position++;
                    nodes.add(parseAction(action));
                }
            }
        }
        return nodes;
    }

    private TemplateNode parseAction(TemplateSegment.Action action) {
        String keyword = action.keyword();
        if (UNSUPPORTED_KEYWORDS.contains(keyword)) {
            throw new TemplateException(
                    keyword + " is not available in Portolan", text, action.position());
        }
        return switch (keyword) {
            case "if", "with", "range" -> parseControl(keyword, action, action);
            default -> new TemplateNode.Action(parsePipeline(action, 0));
        };
    }

    /**
     * Parses an {@code if}, {@code with} or {@code range} block.
     *
     * @param opening the first action of an {@code else if} chain, whose branches share one {@code
     *     end}
     */
    private TemplateNode parseControl(
            String keyword, TemplateSegment.Action action, TemplateSegment.Action opening) {
        int firstToken = action.keyword().equals("else") ? 2 : 1;
        Set<String> outerVariables = Set.copyOf(variables);
        TemplatePipeline pipeline = parsePipeline(action, firstToken);
        List<TemplateNode> then = parseNodes();
        List<TemplateNode> otherwise = parseElse(keyword, opening);
        variables.retainAll(outerVariables);
        return switch (keyword) {
            case "if" -> new TemplateNode.If(pipeline, then, otherwise);
            case "with" -> new TemplateNode.With(pipeline, then, otherwise);
            default -> new TemplateNode.Range(pipeline, then, otherwise);
        };
    }

    private List<TemplateNode> parseElse(String keyword, TemplateSegment.Action opening) {
        if (position >= segments.size()
                || !(segments.get(position) instanceof TemplateSegment.Action next)) {
            throw new TemplateException(
                    "no {{end}} for {{" + keyword + "}}", text, opening.position());
        }
        position++;
        if (next.keyword().equals("end")) {
            requireTokenCount(next, 1);
            return List.of();
        }
        if (next.tokens().size() > 1 && next.tokens().get(1).text().equals(keyword)) {
            return List.of(parseControl(keyword, next, opening));
        }
        requireTokenCount(next, 1);
        List<TemplateNode> otherwise = parseNodes();
        if (position >= segments.size()
                || !(segments.get(position) instanceof TemplateSegment.Action end)
                || !end.keyword().equals("end")) {
            throw new TemplateException(
                    "no {{end}} for {{" + keyword + "}}", text, opening.position());
        }
        requireTokenCount(end, 1);
        position++;
        return otherwise;
    }

    private void requireTokenCount(TemplateSegment.Action action, int count) {
        if (action.tokens().size() > count) {
            throw unexpected(action, count);
        }
    }

    private TemplatePipeline parsePipeline(TemplateSegment.Action action, int firstToken) {
        TemplatePipeline pipeline =
                new PipelineParser(action, firstToken, functions, variables, text).parse();
        if (pipeline.variables().size() > (action.keyword().equals("range") ? 2 : 1)) {
            throw new TemplateException(
                    "only range can declare two variables, and nothing can declare more",
                    text,
                    action.position());
        }
        return pipeline;
    }

    private TemplateException unexpected(TemplateSegment.Action action, int tokenIndex) {
        return new TemplateException(
                "unexpected token", text, action.tokens().get(tokenIndex).position());
    }
}

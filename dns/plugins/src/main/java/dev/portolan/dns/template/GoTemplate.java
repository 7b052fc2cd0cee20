package dev.portolan.dns.template;

import java.util.List;
import java.util.Optional;

/** A parsed template in the syntax of Go's {@code text/template}. Immutable and thread-safe. */
public final class GoTemplate {
    private final String text;
    private final List<TemplateNode> nodes;

    private GoTemplate(String text, List<TemplateNode> nodes) {
        this.text = text;
        this.nodes = List.copyOf(nodes);
    }

    /**
     * Parses a template.
     *
     * @throws TemplateException with the position of a syntax error or unknown name
     */
    public static GoTemplate compile(String text, GoTemplateFunctions functions) {
        return new GoTemplate(text, TemplateParser.parse(text, functions));
    }

    /** Returns the output if the template consists only of literal text. */
    public Optional<String> constantOutput() {
        return nodes.stream().allMatch(TemplateNode.Text.class::isInstance)
                ? Optional.of(execute(name -> Optional.empty()))
                : Optional.empty();
    }

    /**
     * Returns the output for the given data.
     *
     * @throws TemplateException if execution fails, for example on an unknown field
     */
    public String execute(TemplateFields data) {
        return new TemplateExecution(data).execute(nodes);
    }

    /** Returns the source text. */
    @Override
    public String toString() {
        return text;
    }
}

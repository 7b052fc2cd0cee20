package dev.portolan.dns.template;

import java.util.List;
import java.util.Optional;

/**
 * A parsed template in the syntax of Go's {@code text/template}. Immutable and thread-safe.
 */
public final class Template {
    private final String text;
    private final List<Step> steps;

    private Template(String text, List<Step> steps) {
        this.text = text;
        this.steps = List.copyOf(steps);
    }

    /**
 * Parses a template.
 * @throws TemplateException with the position of a syntax error or unknown name
 */
    public static Template compile(String text, Functions functions) {
        return new Template(text, Parser.parse(text, functions));
    }

    /**
 * Returns the output if the template consists only of literal text.
 */
    public Optional<String> constant() {
        return steps.stream().allMatch(Step.Text.class::isInstance)
                ? Optional.of(fill(name -> Optional.empty()))
                : Optional.empty();
    }

    /**
 * Returns the output for the given data.
 * @throws TemplateException if execution fails, for example on an unknown field
 */
    public String fill(Fields data) {
        return new Filling(data).fill(steps);
    }

    /**
 * Returns the source text.
 */
    @Override
    public String toString() {
        return text;
    }
}

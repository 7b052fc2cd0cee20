package dev.portolan.dns.template;

import java.util.List;

/** An operand of a command in a Go template pipeline. */
sealed interface TemplateOperand {
    record Constant(Object value) implements TemplateOperand {}

    /**
     * The cursor {@code .}: the template's data, or the current value inside {@code range} and
     * {@code with}.
     */
    record Dot() implements TemplateOperand {}

    /** A variable, {@code $name}. The empty name stands for {@code $}, the template's data. */
    record Variable(String name) implements TemplateOperand {}

    /** A function, resolved at parse time. */
    record Function(GoTemplateFunctions.Body body) implements TemplateOperand {}

    /** A sequence of field accesses, such as {@code .Question.Name}. */
    record FieldChain(TemplateOperand receiver, List<String> fields) implements TemplateOperand {}

    record Parenthesized(TemplatePipeline pipeline) implements TemplateOperand {}
}

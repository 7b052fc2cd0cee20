package dev.portolan.dns.template;

import java.util.List;

/** A node in the syntax tree of a Go template. */
sealed interface TemplateNode {
    record Text(String text) implements TemplateNode {}

    /** Prints the value of a pipeline, or assigns it to a variable. */
    record Action(TemplatePipeline pipeline) implements TemplateNode {}

    record If(TemplatePipeline condition, List<TemplateNode> then, List<TemplateNode> otherwise)
            implements TemplateNode {}

    /** A conditional that also sets dot to the value. */
    record With(TemplatePipeline value, List<TemplateNode> then, List<TemplateNode> otherwise)
            implements TemplateNode {}

    /** A loop that sets dot to each element in turn. */
    record Range(TemplatePipeline elements, List<TemplateNode> body, List<TemplateNode> otherwise)
            implements TemplateNode {}
}

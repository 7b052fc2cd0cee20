package dev.portolan.dns.template;

import java.util.List;

/**
 * A node in the syntax tree of a Go template.
 */
sealed interface Step {
    record Text(String text) implements Step {}

    /**
 * Prints the value of a pipeline, or assigns it to a variable.
 */
    record Value(Pipeline pipeline) implements Step {}

    record If(Pipeline condition, List<Step> then, List<Step> otherwise) implements Step {}

    /**
 * A conditional that also sets dot to the value.
 */
    record With(Pipeline value, List<Step> then, List<Step> otherwise) implements Step {}

    /**
 * A loop that sets dot to each element in turn.
 */
    record Range(Pipeline elements, List<Step> each, List<Step> otherwise) implements Step {}
}

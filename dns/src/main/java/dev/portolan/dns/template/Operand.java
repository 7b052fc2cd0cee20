package dev.portolan.dns.template;

import java.util.List;

/**
 * An operand of a command in a Go template pipeline.
 */
sealed interface Operand {
    record Constant(Object value) implements Operand {}

    /**
 * The cursor {@code .}: the template's data, or the current value inside {@code range} and {@code with}.
 */
    record Dot() implements Operand {}

    /**
 * A variable, {@code $name}. The empty name stands for {@code $}, the template's data.
 */
    record Variable(String name) implements Operand {}

    /**
 * A function, resolved at parse time.
 */
    record Function(Functions.Body body) implements Operand {}

    /**
 * A sequence of field accesses, such as {@code .Question.Name}.
 */
    record Chain(Operand start, List<String> fields) implements Operand {}

    record Group(Pipeline pipeline) implements Operand {}
}

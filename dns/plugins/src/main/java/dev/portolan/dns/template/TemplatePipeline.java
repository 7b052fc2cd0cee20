package dev.portolan.dns.template;

import java.util.List;

/**
 * A Go template pipeline, in which each command receives the result of the previous one as its last
 * argument.
 *
 * @param variables the variables that are assigned the result; {@code range} allows two
 * @param declares true for {@code :=}, false for {@code =}
 */
record TemplatePipeline(List<String> variables, boolean declares, List<Command> commands) {
    /** A value, or a call with arguments. */
    record Command(TemplateOperand operand, List<TemplateOperand> arguments) {}
}

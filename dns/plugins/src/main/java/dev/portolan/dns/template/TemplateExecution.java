package dev.portolan.dns.template;

import dev.portolan.dns.expression.Nil;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The interpreter for one execution of a Go template, with its output and variable stack. Not
 * thread-safe.
 */
final class TemplateExecution {
    /** The limit for ranging over an integer. A DNS record cannot hold more bytes than this. */
    private static final int MAX_RANGE_ITERATIONS = 0xffff;

    private record Variable(String name, Object value) {}

    private final StringBuilder output = new StringBuilder();
    private final List<Variable> variables = new ArrayList<>();

    TemplateExecution(TemplateFields data) {
        variables.add(new Variable("", data));
    }

    String execute(List<TemplateNode> nodes) {
        run(nodes, variables.getFirst().value());
        return output.toString();
    }

    private void run(List<TemplateNode> nodes, Object dot) {
        for (TemplateNode node : nodes) {
            switch (node) {
                case TemplateNode.Text literal -> output.append(literal.text());
                case TemplateNode.Action action -> {
                    Object value = evaluatePipeline(action.pipeline(), dot);
                    if (action.pipeline().variables().isEmpty()) {
                        output.append(GoPrinter.actionOutput(value));
                    } else {
                        assign(action.pipeline(), List.of(value));
                    }
                }
                case TemplateNode.If conditional -> {
                    int outerScopeSize = variables.size();
                    boolean truthy = isTrue(evaluateAndAssign(conditional.condition(), dot));
                    run(truthy ? conditional.then() : conditional.otherwise(), dot);
                    popScope(outerScopeSize);
                }
                case TemplateNode.With with -> {
                    int outerScopeSize = variables.size();
                    Object value = evaluateAndAssign(with.value(), dot);
                    boolean truthy = isTrue(value);
                    run(truthy ? with.then() : with.otherwise(), truthy ? value : dot);
                    popScope(outerScopeSize);
                }
                case TemplateNode.Range range -> runRange(range, dot);
            }
        }
    }

    private void runRange(TemplateNode.Range range, Object dot) {
        Map<Object, Object> elements = rangeElements(evaluatePipeline(range.elements(), dot));
        if (elements.isEmpty()) {
            run(range.otherwise(), dot);
            return;
        }
        int outerScopeSize = variables.size();
        elements.forEach((key, element) -> {
            boolean bindsKey = range.elements().variables().size() > 1;
            assign(range.elements(), bindsKey ? List.of(key, element) : List.of(element));
            run(range.body(), element);
            popScope(outerScopeSize);
        });
    }

    /** Returns the elements to iterate over, sorted by index or key. */
    private static Map<Object, Object> rangeElements(Object value) {
        Map<Object, Object> elements = new TreeMap<>();
        switch (value) {
            case List<?> list ->
                    list.forEach(element -> elements.put((long) elements.size(), element));
            case Map<?, ?> map -> elements.putAll(map);
            case Long count -> {
                if (count > MAX_RANGE_ITERATIONS) {
                    throw new TemplateException(
                            "range over "
                                    + count
                                    + " exceeds the limit of "
                                    + MAX_RANGE_ITERATIONS);
                }
                for (long i = 0; i < count; i++) {
                    elements.put(i, i);
                }
            }
            case Nil nil -> {}
            default -> throw new TemplateException("range expects a list, map or integer");
        }
        return elements;
    }

    /**
     * Evaluates a pipeline, assigns the result to its variable if it has one, and returns the
     * result.
     */
    private Object evaluateAndAssign(TemplatePipeline pipeline, Object dot) {
        Object value = evaluatePipeline(pipeline, dot);
        assign(pipeline, List.of(value));
        return value;
    }

    private void assign(TemplatePipeline pipeline, List<Object> values) {
        for (int i = 0; i < pipeline.variables().size(); i++) {
            var variable = new Variable(pipeline.variables().get(i), values.get(i));
            if (pipeline.declares()) {
                variables.add(variable);
            } else {
                variables.set(indexOf(variable.name()), variable);
            }
        }
    }

    private void popScope(int outerScopeSize) {
        variables.subList(outerScopeSize, variables.size()).clear();
    }

    /**
     * Returns the stack index of the innermost variable with this name. The parser has checked that
     * it is declared.
     */
    private int indexOf(String name) {
        for (int i = variables.size() - 1; i > 0; i--) {
            if (variables.get(i).name().equals(name)) {
                return i;
            }
        }
        return 0;
    }

    private Object evaluatePipeline(TemplatePipeline pipeline, Object dot) {
        Optional<Object> previous = Optional.empty();
        for (TemplatePipeline.Command command : pipeline.commands()) {
            previous = Optional.of(evaluateCommand(command, previous, dot));
        }
        return previous.orElseThrow();
    }

    private Object evaluateCommand(
            TemplatePipeline.Command command, Optional<Object> piped, Object dot) {
        if (command.operand() instanceof TemplateOperand.Function function) {
            return function.body().call(new Arguments(command, piped, dot));
        }
        Object value = evaluateOperand(command.operand(), dot);
        List<Object> arguments = new Arguments(command, piped, dot).all();
        if (value instanceof TemplateFields.Method method) {
            return method.call(arguments);
        }
        if (!arguments.isEmpty()) {
            throw new TemplateException("cannot pass arguments to a non-function");
        }
        return value;
    }

    /**
     * The arguments of a call. They are evaluated lazily, so that {@code and} and {@code or} can
     * short-circuit.
     */
    final class Arguments {
        private final TemplatePipeline.Command command;
        private final Optional<Object> piped;
        private final Object dot;

        private Arguments(TemplatePipeline.Command command, Optional<Object> piped, Object dot) {
            this.command = command;
            this.piped = piped;
            this.dot = dot;
        }

        int count() {
            return command.arguments().size() + (piped.isPresent() ? 1 : 0);
        }

        Object get(int index) {
            return index < command.arguments().size()
                    ? callIfMethod(evaluateOperand(command.arguments().get(index), dot))
                    : piped.orElseThrow();
        }

        List<Object> all() {
            List<Object> all = new ArrayList<>(count());
            for (int i = 0; i < count(); i++) {
                all.add(get(i));
            }
            return all;
        }
    }

    private static Object callIfMethod(Object value) {
        return value instanceof TemplateFields.Method method ? method.call(List.of()) : value;
    }

    private Object evaluateOperand(TemplateOperand operand, Object dot) {
        return switch (operand) {
            case TemplateOperand.Constant constant -> constant.value();
            case TemplateOperand.Dot ignored -> dot;
            case TemplateOperand.Variable variable ->
                    variables.get(indexOf(variable.name())).value();
            case TemplateOperand.Parenthesized parenthesized ->
                    evaluatePipeline(parenthesized.pipeline(), dot);
            case TemplateOperand.Function function ->
                    evaluateCommand(
                            new TemplatePipeline.Command(function, List.of()),
                            Optional.empty(),
                            dot);
            case TemplateOperand.FieldChain chain -> {
                Object value = evaluateOperand(chain.receiver(), dot);
                for (String field : chain.fields()) {
                    value = readField(callIfMethod(value), field);
                }
                yield value;
            }
        };
    }

    private static Object readField(Object value, String name) {
        return switch (value) {
            case TemplateFields fields ->
                    fields.field(name)
                            .orElseThrow(() -> new TemplateException("unknown field ." + name));
            case Map<?, ?> map -> Optional.<Object>ofNullable(map.get(name)).orElse(Nil.NIL);
            default ->
                    throw new TemplateException(
                            "cannot read field ." + name + " of a value without fields");
        };
    }

    /** Applies Go's definition of truth: everything except false, zero, nil and empty values. */
    static boolean isTrue(Object value) {
        return switch (value) {
            case Boolean bool -> bool;
            case Number number -> number.doubleValue() != 0;
            case String text -> !text.isEmpty();
            case List<?> list -> !list.isEmpty();
            case Map<?, ?> map -> !map.isEmpty();
            case Nil nil -> false;
            default -> true;
        };
    }
}

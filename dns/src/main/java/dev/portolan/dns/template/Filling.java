package dev.portolan.dns.template;

import dev.portolan.dns.expression.Nil;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The interpreter for one execution of a Go template, with its output and variable stack. Not thread-safe.
 */
final class Filling {
    /**
 * The limit for ranging over an integer. A DNS record cannot hold more bytes than this.
 */
    private static final int MOST_ROUNDS = 0xffff;

    private record Variable(String name, Object value) {}

    private final StringBuilder text = new StringBuilder();
    private final List<Variable> variables = new ArrayList<>();

    Filling(Fields data) {
        variables.add(new Variable("", data));
    }

    String fill(List<Step> steps) {
        run(steps, variables.getFirst().value());
        return text.toString();
    }

    private void run(List<Step> steps, Object dot) {
        for (Step step : steps) {
            switch (step) {
                case Step.Text copied -> text.append(copied.text());
                case Step.Value written -> {
                    Object value = value(written.pipeline(), dot);
                    if (written.pipeline().variables().isEmpty()) {
                        text.append(GoFormat.written(value));
                    } else {
                        keep(written.pipeline(), List.of(value));
                    }
                }
                case Step.If choice -> {
                    int outer = variables.size();
                    boolean holds = isTrue(kept(choice.condition(), dot));
                    run(holds ? choice.then() : choice.otherwise(), dot);
                    forget(outer);
                }
                case Step.With with -> {
                    int outer = variables.size();
                    Object value = kept(with.value(), dot);
                    boolean holds = isTrue(value);
                    run(holds ? with.then() : with.otherwise(), holds ? value : dot);
                    forget(outer);
                }
                case Step.Range range -> range(range, dot);
            }
        }
    }

    private void range(Step.Range range, Object dot) {
        Map<Object, Object> elements = elements(value(range.elements(), dot));
        if (elements.isEmpty()) {
            run(range.otherwise(), dot);
            return;
        }
        int outer = variables.size();
        elements.forEach((key, element) -> {
            boolean both = range.elements().variables().size() > 1;
            keep(range.elements(), both ? List.of(key, element) : List.of(element));
            run(range.each(), element);
            forget(outer);
        });
    }

    /**
 * Returns the elements to iterate over, sorted by index or key.
 */
    private static Map<Object, Object> elements(Object value) {
        Map<Object, Object> elements = new TreeMap<>();
        switch (value) {
            case List<?> list ->
                    list.forEach(element -> elements.put((long) elements.size(), element));
            case Map<?, ?> map -> elements.putAll(map);
            case Long count -> {
                if (count > MOST_ROUNDS) {
                    throw new TemplateException("range over " + count + " exceeds the limit of " + MOST_ROUNDS);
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
 * Evaluates a pipeline, assigns the result to its variable if it has one, and returns the result.
 */
    private Object kept(Pipeline pipeline, Object dot) {
        Object value = value(pipeline, dot);
        keep(pipeline, List.of(value));
        return value;
    }

    private void keep(Pipeline pipeline, List<Object> values) {
        for (int i = 0; i < pipeline.variables().size(); i++) {
            var variable = new Variable(pipeline.variables().get(i), values.get(i));
            if (pipeline.declares()) {
                variables.add(variable);
            } else {
                variables.set(indexOf(variable.name()), variable);
            }
        }
    }

    private void forget(int outer) {
        variables.subList(outer, variables.size()).clear();
    }

    /**
 * Returns the stack index of the innermost variable with this name. The parser has checked that it is declared.
 */
    private int indexOf(String name) {
        for (int i = variables.size() - 1; i > 0; i--) {
            if (variables.get(i).name().equals(name)) {
                return i;
            }
        }
        return 0;
    }

    private Object value(Pipeline pipeline, Object dot) {
        Optional<Object> before = Optional.empty();
        for (Pipeline.Command command : pipeline.commands()) {
            before = Optional.of(value(command, before, dot));
        }
        return before.orElseThrow();
    }

    private Object value(Pipeline.Command command, Optional<Object> piped, Object dot) {
        if (command.operand() instanceof Operand.Function function) {
            return function.body().call(new Arguments(command, piped, dot));
        }
        Object value = part(command.operand(), dot);
        List<Object> arguments = new Arguments(command, piped, dot).all();
        if (value instanceof Fields.Method method) {
            return method.call(arguments);
        }
        if (!arguments.isEmpty()) {
            throw new TemplateException("cannot pass arguments to a non-function");
        }
        return value;
    }

    /**
 * The arguments of a call. They are evaluated lazily, so that {@code and} and {@code or} can short-circuit.
 */
    final class Arguments {
        private final Pipeline.Command command;
        private final Optional<Object> piped;
        private final Object dot;

        private Arguments(Pipeline.Command command, Optional<Object> piped, Object dot) {
            this.command = command;
            this.piped = piped;
            this.dot = dot;
        }

        int count() {
            return command.arguments().size() + (piped.isPresent() ? 1 : 0);
        }

        Object get(int index) {
            return index < command.arguments().size()
                    ? called(part(command.arguments().get(index), dot))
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

    private static Object called(Object value) {
        return value instanceof Fields.Method method ? method.call(List.of()) : value;
    }

    private Object part(Operand operand, Object dot) {
        return switch (operand) {
            case Operand.Constant constant -> constant.value();
            case Operand.Dot itself -> dot;
            case Operand.Variable variable -> variables.get(indexOf(variable.name())).value();
            case Operand.Group group -> value(group.pipeline(), dot);
            case Operand.Function function ->
                    function.body()
                            .call(
                                    new Arguments(
                                            new Pipeline.Command(function, List.of()),
                                            Optional.empty(),
                                            dot));
            case Operand.Chain chain -> {
                Object value = part(chain.start(), dot);
                for (String field : chain.fields()) {
                    value = field(called(value), field);
                }
                yield value;
            }
        };
    }

    private static Object field(Object value, String name) {
        return switch (value) {
            case Fields fields ->
                    fields.field(name)
                            .orElseThrow(() -> new TemplateException("unknown field ." + name));
            case Map<?, ?> map -> Optional.<Object>ofNullable(map.get(name)).orElse(Nil.NIL);
            default -> throw new TemplateException("cannot read field ." + name + " of a value without fields");
        };
    }

    /**
 * Applies Go's definition of truth: everything except false, zero, nil and empty values.
 */
    static boolean isTrue(Object value) {
        return switch (value) {
            case Boolean truth -> truth;
            case Number number -> number.doubleValue() != 0;
            case String text -> !text.isEmpty();
            case List<?> list -> !list.isEmpty();
            case Map<?, ?> map -> !map.isEmpty();
            case Nil nil -> false;
            default -> true;
        };
    }
}

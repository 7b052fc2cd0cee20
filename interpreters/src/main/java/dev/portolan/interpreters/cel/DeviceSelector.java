package dev.portolan.interpreters.cel;

import com.google.common.collect.ForwardingMap;
import com.google.common.primitives.Longs;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Evaluates the CEL selectors of Dynamic Resource Allocation (KEP-4381). Thread-safe. */
public final class DeviceSelector {
    private static final ValueType DEVICE =
            new ValueType.ObjectOf(
                    Map.of(
                            "driver",
                            ValueType.Scalar.STRING,
                            "attributes",
                            new ValueType.MapOf(new ValueType.MapOf(ValueType.DYN)),
                            "capacity",
                            new ValueType.MapOf(new ValueType.MapOf(ValueType.DYN))));
    private static final CelProgramCache PROGRAMS =
            new CelProgramCache(
                    CelEnvironment.kubernetes().withBindings().withVariable("device", DEVICE),
                    1_000_000);

    private DeviceSelector() {}

    /** Throws a {@link CelException} unless an expression compiles, and may return a bool. */
    public static void validate(String expression) {
        String type = PROGRAMS.compile(expression).resultTypeName();
        if (!List.of("bool", "dyn").contains(type)) {
            throw new CelException("must evaluate to bool, not " + type);
        }
    }

    /**
     * @param properties the attributes and capacities by name, each as a type and a value: {@code
     *     int:3}. A capacity has the type {@code quantity}.
     * @throws CelException if the expression is invalid, fails or exceeds the budget
     */
    public static boolean matches(
            String expression, String driver, Map<String, String> properties, CelBudget budget) {
        budget.charge(properties.size());
        var attributes = new Domains();
        var capacity = new Domains();
        properties.forEach((name, typed) -> {
            int slash = name.indexOf('/');
            (typed.startsWith("quantity:") ? capacity : attributes)
                    .byDomain
                    .computeIfAbsent(
                            slash < 0 ? driver : name.substring(0, slash), _ -> new HashMap<>())
                    .put(name.substring(slash + 1), valueOf(typed));
        });
        return PROGRAMS.compile(expression)
                .evaluateBoolean(
                        Map.of(
                                "device",
                                Map.of(
                                        "driver",
                                        driver,
                                        "attributes",
                                        attributes,
                                        "capacity",
                                        capacity)),
                        budget);
    }

    private static Object valueOf(String typed) {
        int start = typed.indexOf(':') + 1;
        String text = typed.substring(start);
        return switch (typed.substring(0, start)) {
            case "bool:" -> Boolean.parseBoolean(text);
            case "int:" -> Objects.requireNonNullElse(Longs.tryParse(text), 0L);
            case "version:" -> SemverFunctions.parse(text, /* isLoose= */ false);
            case "quantity:" -> QuantityFunctions.parse(text);
            default -> text;
        };
    }

    /** An unknown domain is empty, and no error. */
    private static final class Domains extends ForwardingMap<String, Map<String, Object>> {
        private final Map<String, Map<String, Object>> byDomain = new HashMap<>();

        @Override
        protected Map<String, Map<String, Object>> delegate() {
            return byDomain;
        }

        @Override
        public Map<String, Object> get(@Nullable Object domain) {
            return byDomain.getOrDefault(domain, Map.of());
        }
    }
}

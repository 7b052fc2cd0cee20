package dev.portolan.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The rules of the tables that take arguments, or that apply to values of any type. */
final class ValueRules {
    private static final String CONFLICT =
            "may not be set together with the other fields of this object";
    private static final Pattern PERCENT = Pattern.compile("[0-9]{1,9}%");

    private ValueRules() {}

    static Rule named(String name, List<String> arguments) {
        return switch (name) {
            case "any", "opaque", "onCreate", "nonZero", "notEmpty" -> field -> {};
            case "required" -> failIf(Field::isEmpty, field -> field.required(""));
            case "present" -> failIf(field -> !field.isPresent(), field -> field.required(""));
            case "immutable" -> ValueRules::immutable;
            case "onceSet" ->
                    failIf(
                            field -> !field.isEmpty() && !field.old().isMissingNode(),
                            ValueRules::immutable);
            case "notAbove" ->
                    failIf(
                            field ->
                                    arguments.stream()
                                            .anyMatch(other ->
                                                    field.number()
                                                            > field.parent().get(other).number()),
                            field ->
                                    field.invalid(
                                            "cannot be greater than "
                                                    + String.join(" or ", arguments)));
            case "neverFalls" ->
                    failIf(
                            field -> field.number() < field.old().asLong(),
                            field -> field.invalid("cannot be decremented"));
            case "unset" ->
                    failIf(
                            field -> !field.value().isEmpty() || !field.text().isEmpty(),
                            field -> field.invalid("needs to be unset"));
            case "frozen" ->
                    failIf(
                            Field::isChanged,
                            field -> field.forbidden("may not be changed in an update"));
            default -> Rule.ifPresent(ofPresentValue(name, arguments));
        };
    }

    private static Rule ofPresentValue(String name, List<String> arguments) {
        String first = arguments.getFirst();
        String choices = String.join(", ", arguments);
        return switch (name) {
            case "forbidden" -> field -> field.forbidden(CONFLICT);
            case "invalid" -> field -> field.invalid(CONFLICT);
            case "enum" -> field -> oneOfValues(field, arguments);
            case "among" ->
                    failIf(
                            field -> !arguments.contains(field.text()),
                            field -> field.invalid("must be one of " + choices));
            case "min" -> {
                long minimum = Long.parseLong(first);
                yield field -> atLeast(field, minimum);
            }
            case "range" -> {
                long minimum = Long.parseLong(first);
                long maximum = Long.parseLong(arguments.getLast());
                yield field -> between(field, minimum, maximum);
            }
            case "atMost" ->
                    failIf(
                            field -> field.value().size() > Integer.parseInt(first),
                            field -> field.invalid("must not have more than " + first + " items"));
            case "maxItems" ->
                    failIf(
                            field -> field.value().size() > Integer.parseInt(first),
                            field -> field.tooMany(Integer.parseInt(first)));
            case "maxLength" ->
                    failIf(
                            field -> field.text().length() > Integer.parseInt(first),
                            field -> field.tooLong(Integer.parseInt(first)));
            case "atMostChars" ->
                    failIf(
                            field ->
                                    field.text().getBytes(StandardCharsets.UTF_8).length
                                            > Integer.parseInt(first),
                            field -> field.invalid("can have at most " + first + " characters"));
            case "prefix" ->
                    failIf(
                            field -> !field.text().startsWith(first),
                            field -> field.unsupported(List.of(first + "...")));
            case "port" -> ValueRules::port;
            case "portOrName" -> ValueRules::portOrName;
            case "nonNegative" -> ValueRules::nonNegative;
            case "positive" ->
                    failIf(
                            field -> field.quantity().signum() <= 0,
                            field -> field.invalid("must be positive"));
            case "countOrPercent" -> field -> countOrPercent(field, Integer.parseInt(first));
            case "unique" -> list -> repeated(list, first).forEach(Field::duplicate);
            case "uniqueItems" ->
                    list -> repeated(list, first).forEach(key -> key.at(key.parent()).duplicate());
            case "distinct" ->
                    list -> repeated(list, first).forEach(key -> key.invalid("must be unique"));
            case "oneOf" -> object -> exactlyOne(object, arguments);
            case "anyOf" ->
                    failIf(
                            object -> arguments.stream().noneMatch(object::has),
                            object -> object.required("must specify one of " + choices));
            default -> throw new IllegalArgumentException("unknown rule " + name);
        };
    }

    private static Rule failIf(Predicate<Field> isWrong, Rule report) {
        return field -> {
            if (isWrong.test(field)) {
                report.check(field);
            }
        };
    }

    static void immutable(Field field) {
        if (field.isChanged()) {
            field.invalid("field is immutable");
        }
    }

    static void oneOfValues(Field field, List<String> supported) {
        if (!supported.contains(field.text())) {
            field.unsupported(supported);
        }
    }

    static void atLeast(Field field, long minimum) {
        if (field.number() < minimum) {
            field.invalid("must be greater than or equal to " + minimum);
        }
    }

    static void between(Field field, long minimum, long maximum) {
        if (field.number() < minimum || field.number() > maximum) {
            field.invalid(
                    minimum == maximum
                            ? "must be " + minimum
                            : "must be between " + minimum + " and " + maximum + ", inclusive");
        }
    }

    static void port(Field field) {
        between(field, 1, 65_535);
    }

    static void portOrName(Field field) {
        if (field.value().isTextual()) {
            TextFormat.PORT_NAME.check(field);
        } else {
            port(field);
        }
    }

    static void nonNegative(Field quantity) {
        if (quantity.quantity().signum() < 0) {
            quantity.invalid("must be greater than or equal to 0");
        }
    }

    /** Checks a count or a percentage, and returns its number; 0 for malformed text. */
    static long countOrPercent(Field field, int maxPercent) {
        if (!field.value().isTextual()) {
            atLeast(field, 0);
            return field.number();
        }
        if (!PERCENT.matcher(field.text()).matches()) {
            field.invalid(
                    "a valid percent string must be a numeric string followed by an ending '%'");
            return 0;
        }
        long percent = Long.parseLong(field.text().replace("%", ""));
        if (percent > maxPercent) {
            field.invalid("must not be greater than " + maxPercent + "%");
        }
        return percent;
    }

    /** Returns the values of {@code key} that an earlier item has; an empty key means the item. */
    static List<Field> repeated(Field list, String key) {
        if (list.value().size() < 2) {
            return List.of();
        }
        Set<String> seen = new HashSet<>();
        return list.items().stream()
                .map(item -> key.isEmpty() ? item : item.get(key))
                .filter(field -> !field.isEmpty() && !seen.add(field.text()))
                .toList();
    }

    static void exactlyOne(Field object, List<String> alternatives) {
        List<String> present = alternatives.stream().filter(object::has).toList();
        if (present.isEmpty()) {
            object.required("must specify one of " + String.join(", ", alternatives));
        } else if (present.size() > 1) {
            List<String> others = present.subList(1, present.size());
            object.forbidAll(others, "may not be set together with " + present.getFirst());
        }
    }
}

package dev.portolan.api.validation;

import com.google.common.base.Splitter;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parser of the rule tables. A table maps an OpenAPI definition to its fields, and each field
 * to rules that spaces separate. A field is a name, a path such as {@code target.value}, or {@code
 * $} for the object itself. Rules see the object with its defaults.
 *
 * <p>A rule is a {@link TextFormat}, a {@link ValueRules value rule} such as {@code range(1,100)},
 * or the name of a check in one of the {@code *Checks} classes. Most rules skip an absent field. If
 * the first rule is {@code required}, {@code nonZero} or {@code notEmpty} and fails, it ends the
 * checks of that field. A rule may have prefixes:
 *
 * <ul>
 *   <li>{@code each:} and {@code values:} apply it to the items of a list or the values of a map.
 *   <li>{@code if(type=A,B):} and {@code unless(type=A,B):} test another field of the object, or
 *       after {@code /} of the root; without values, they test that it is present.
 *   <li>{@code onCreate:} skips an update, and {@code optional:} an empty string. {@code always:}
 *       checks even an empty or absent one.
 *   <li>{@code at(name):} reports errors at a sibling, and {@code at():} at the parent. A leading
 *       {@code ^} goes up one more level, and {@code /} starts at the root.
 * </ul>
 *
 * A scalar that the schema requires is {@code required} unless the table has rules for it; {@code
 * any} is the rule that accepts everything. {@code opaque} also skips the rules of nested fields,
 * and {@code onCreate} skips them in an update.
 */
final class RuleSyntax {
    private static final Pattern TERM = Pattern.compile("(\\w+)(?:\\(([^)]*)\\))?(?::(.+))?");
    private static final Map<String, Rule> CHECKS =
            Stream.of(
                            MetadataChecks.BY_NAME,
                            PodChecks.BY_NAME,
                            ContainerChecks.BY_NAME,
                            SchedulingChecks.BY_NAME,
                            VolumeChecks.BY_NAME,
                            WorkloadChecks.BY_NAME,
                            JobChecks.BY_NAME,
                            DeviceChecks.BY_NAME,
                            AutoscalerChecks.BY_NAME,
                            ServiceChecks.BY_NAME,
                            NetworkChecks.BY_NAME,
                            AdmissionChecks.BY_NAME,
                            StatusChecks.BY_NAME,
                            ConfigurationChecks.BY_NAME)
                    .flatMap(checks -> checks.entrySet().stream())
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private RuleSyntax() {}

    /** A rule for a field, whose conditions refer to the object that the table entry describes. */
    private interface Term {
        void check(Field object, Field field);
    }

    /** Returns the rule for an object that checks its field {@code path}. */
    static Rule parse(String path, String text) {
        List<String> words = Splitter.on(' ').splitToList(text);
        Predicate<Field> isMissing =
                switch (words.getFirst()) {
                    case "required" -> Field::isEmpty;
                    case "nonZero" -> field -> field.number() == 0;
                    case "notEmpty" -> field -> field.isPresent() && field.isEmpty();
                    default -> field -> false;
                };
        List<Term> terms = words.stream().map(RuleSyntax::term).toList();
        List<Term> whenMissing =
                words.stream()
                        .filter(word -> word.matches("always:.*|immutable|frozen"))
                        .map(RuleSyntax::term)
                        .toList();
        return object -> {
            Field field = path.equals("$") ? object : object.get(path);
            boolean missing = isMissing.test(field);
            if (missing) {
                field.required("");
            }
            for (Term term : missing ? whenMissing : terms) {
                term.check(object, field);
            }
        };
    }

    private static Term term(String text) {
        Matcher match = TERM.matcher(text);
        if (!match.matches()) {
            throw new IllegalArgumentException("malformed rule " + text);
        }
        String name = match.group(1);
        String argument = Objects.requireNonNullElse(match.group(2), "");
        if (match.group(3) != null) {
            return prefixed(name, argument, term(match.group(3)));
        }
        Rule rule =
                Optional.ofNullable(CHECKS.get(name))
                        .or(() -> TextFormat.named(name).map(format -> format::check))
                        .map(Rule::ifPresent)
                        .orElseGet(() ->
                                ValueRules.named(name, Splitter.on(',').splitToList(argument)));
        return (object, field) -> rule.check(field);
    }

    private static Term prefixed(String prefix, String argument, Term rest) {
        return switch (prefix) {
            case "each" -> (object, list) -> list.items().forEach(item -> rest.check(object, item));
            case "values" ->
                    (object, map) -> map.keys().forEach(key -> rest.check(object, map.key(key)));
            case "if" -> guarded(condition(argument), rest);
            case "unless" -> guarded(condition(argument).negate(), rest);
            case "onCreate" -> guarded(object -> !object.isUpdate(), rest);
            case "optional" ->
                    (object, field) -> {
                        if (!field.isEmpty()) {
                            rest.check(object, field);
                        }
                    };
            case "always" -> (object, field) -> rest.check(object, field.withText(field.text()));
            case "at" -> (object, field) -> rest.check(object, field.at(place(field, argument)));
            default -> throw new IllegalArgumentException("unknown rule prefix " + prefix);
        };
    }

    private static Term guarded(Predicate<Field> condition, Term rest) {
        return (object, field) -> {
            if (condition.test(object)) {
                rest.check(object, field);
            }
        };
    }

    private static Predicate<Field> condition(String text) {
        List<String> parts = Splitter.onPattern("[=,]").splitToList(text);
        String path = parts.getFirst();
        List<String> values = parts.subList(1, parts.size());
        UnaryOperator<Field> find =
                object -> path.startsWith("/") ? place(object, path) : object.get(path);
        return values.isEmpty()
                ? object -> find.apply(object).isPresent()
                : object -> values.contains(find.apply(object).text());
    }

    private static Field place(Field field, String path) {
        if (path.startsWith("^")) {
            return place(field.parent(), path.substring(1));
        }
        if (path.startsWith("/")) {
            return field.root().get(path.substring(1));
        }
        return path.isEmpty() ? field.parent() : field.parent().get(path);
    }
}

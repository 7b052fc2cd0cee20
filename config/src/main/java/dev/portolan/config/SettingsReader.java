package dev.portolan.config;

import dev.portolan.model.net.HostPort;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Typed access to settings from flags, the environment and the file, in that order of precedence.
 * It records each key that is read, so that the others can be reported as unknown. An invalid value
 * is reported and replaced by its default, so that one pass finds all problems.
 */
final class SettingsReader {
    private static final String ENVIRONMENT_PREFIX = "PORTOLAN_";

    /** The variables that a kubelet sets for each Service of a pod's namespace. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(
                    "\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h)");

    private final Map<String, SettingValue> fileValues;
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final Map<String, String> flags;
    private final List<ConfigProblem> problems;
    private final Set<String> knownKeys = new LinkedHashSet<>();
    private final Map<String, List<String>> overriddenLists = new LinkedHashMap<>();

    SettingsReader(ConfigSources sources, List<ConfigProblem> problems) {
        this.problems = problems;
        this.fileValues = YamlSettings.flatten(sources.fileName(), sources.yaml(), problems);
        this.flags = sources.flags();
        sources.environment()
                .forEach((name, value) -> {
                    if (name.startsWith(ENVIRONMENT_PREFIX)
                            && !SERVICE_LINK.matcher(name + "=" + value).matches()) {
                        environment.put(name, value);
                    }
                });
    }

    String text(String key, String defaultValue) {
        return read(key, defaultValue, Function.identity());
    }

    HostPort hostPort(String key, String defaultValue) {
        return read(key, HostPort.parse(defaultValue), HostPort::parse);
    }

    Optional<HostPort> hostPortOrOff(String key, Optional<HostPort> defaultValue) {
        return read(
                key,
                defaultValue,
                text -> text.equals("off") ? Optional.empty() : Optional.of(HostPort.parse(text)));
    }

    Path path(String key, String defaultValue) {
        return read(key, Path.of(defaultValue), Path::of);
    }

    Optional<Path> optionalPath(String key) {
        return read(key, Optional.empty(), text -> Optional.of(Path.of(text)));
    }

    /** Reads a duration between {@code min} and {@code max}, inclusive. */
    Duration duration(String key, Duration defaultValue, Duration min, Duration max) {
        return read(
                key,
                defaultValue,
                text -> {
                    Duration value = parseDuration(text);
                    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
                        throw new IllegalArgumentException(
                                "must be "
                                        + formatDuration(min)
                                        + " to "
                                        + formatDuration(max)
                                        + ", not "
                                        + text);
                    }
                    return value;
                });
    }

    int number(String key, int defaultValue, int min, int max) {
        return read(
                key,
                defaultValue,
                text -> {
                    try {
                        int value = Integer.parseInt(text);
                        if (value >= min && value <= max) {
                            return value;
                        }
                    } catch (NumberFormatException e) {
                        // Reported below, like a number that is out of range.
                    }
                    throw new IllegalArgumentException(
                            "must be a whole number from "
                                    + min
                                    + " to "
                                    + max
                                    + ", not \""
                                    + text
                                    + "\"");
                });
    }

    /** Reads a boolean that defaults to false. */
    boolean booleanValue(String key) {
        return read(
                key,
                false,
                text ->
                        switch (text) {
                            case "true" -> true;
                            case "false" -> false;
                            default ->
                                    throw new IllegalArgumentException(
                                            "must be true or false, not \"" + text + "\"");
                        });
    }

    /** Returns true if any source sets a key below {@code section}. */
    boolean hasSection(String section) {
        String prefix = section + ".";
        return Stream.concat(fileValues.keySet().stream(), flags.keySet().stream())
                        .anyMatch(key -> key.startsWith(prefix))
                || environment.keySet().stream()
                        .anyMatch(name -> name.startsWith(environmentVariable(prefix)));
    }

    /**
     * Reads a list of strings. A flag or an environment variable replaces the file's list, and
     * separates the elements by commas.
     */
    List<String> textList(String key) {
        if (!flags.containsKey(key) && !environment.containsKey(environmentVariable(key))) {
            return elementKeys(key).stream().map(element -> text(element, "")).toList();
        }
        fileValues.keySet().stream()
                .filter(path -> path.startsWith(key + "["))
                .forEach(knownKeys::add);
        List<String> elements =
                Stream.of(text(key, "").split(","))
                        .map(String::strip)
                        .filter(element -> !element.isEmpty())
                        .toList();
        overriddenLists.put(key, elements);
        return elements;
    }

    /** Returns the lists that {@link #textList} has read from flags or the environment. */
    Map<String, List<String>> overriddenLists() {
        return Map.copyOf(overriddenLists);
    }

    /**
     * Returns the keys of a list's elements, such as {@code control.peers[0]}. Only the file can
     * define such a list.
     */
    List<String> elementKeys(String key) {
        if (find(key).filter(value -> !value.text().isEmpty()).isPresent()) {
            reportProblem(key, "must be a list in the settings file, such as [a, b]");
        }
        knownKeys.add(key);
        Pattern element = Pattern.compile(Pattern.quote(key) + "\\[(\\d+)].*");
        int count =
                fileValues.keySet().stream()
                        .map(element::matcher)
                        .filter(Matcher::matches)
                        .mapToInt(matcher -> Integer.parseInt(matcher.group(1)) + 1)
                        .max()
                        .orElse(0);
        return IntStream.range(0, count).mapToObj(index -> key + "[" + index + "]").toList();
    }

    /**
     * Reads a setting without a default. Reports a problem and returns empty if it is missing or
     * invalid.
     */
    <T> Optional<T> required(String key, Function<String, T> parser) {
        Optional<T> value = read(key, Optional.<T>empty(), text -> Optional.of(parser.apply(text)));
        if (value.isEmpty() && find(key).isEmpty()) {
            reportProblem(key, "is missing");
        }
        return value;
    }

    void reportProblem(String key, String message) {
        String location =
                find(key)
                        .map(SettingValue::location)
                        .or(() ->
                                fileValues.entrySet().stream()
                                        .filter(entry -> entry.getKey().startsWith(parent(key)))
                                        .map(entry -> entry.getValue().location())
                                        .findFirst())
                        .orElse("settings");
        problems.add(new ConfigProblem(location, key, message));
    }

    /** Reports every key that is set but was never read. Call it after reading all settings. */
    void reportUnknownKeys() {
        fileValues.forEach((key, value) -> {
            if (!knownKeys.contains(key)) {
                problems.add(new ConfigProblem(value.location(), key, unknownKeyMessage(key)));
            }
        });
        Set<String> variables = new LinkedHashSet<>();
        knownKeys.forEach(key -> variables.add(environmentVariable(key)));
        environment.keySet().stream()
                .sorted()
                .filter(name -> !variables.contains(name))
                .forEach(name ->
                        problems.add(
                                new ConfigProblem(
                                        "environment " + name, "", "matches no setting")));
        flags.keySet().stream()
                .sorted()
                .filter(key -> !knownKeys.contains(key))
                .forEach(key ->
                        problems.add(new ConfigProblem("flag --set", key, unknownKeyMessage(key))));
    }

    /** Reads a value whose parser throws {@link IllegalArgumentException} with the problem. */
    <T> T read(String key, T defaultValue, Function<String, T> parser) {
        knownKeys.add(key);
        Optional<SettingValue> found = find(key);
        if (found.isEmpty()) {
            return defaultValue;
        }
        try {
            return parser.apply(found.get().text());
        } catch (IllegalArgumentException e) {
            problems.add(
                    new ConfigProblem(found.get().location(), key, String.valueOf(e.getMessage())));
            return defaultValue;
        }
    }

    private Optional<SettingValue> find(String key) {
        if (flags.containsKey(key)) {
            return Optional.of(new SettingValue(flags.getOrDefault(key, ""), "flag --set"));
        }
        String variable = environmentVariable(key);
        if (environment.containsKey(variable)) {
            return Optional.of(
                    new SettingValue(
                            environment.getOrDefault(variable, ""), "environment " + variable));
        }
        return Optional.ofNullable(fileValues.get(key));
    }

    private String unknownKeyMessage(String key) {
        return knownKeys.stream()
                .filter(candidate -> !candidate.contains("["))
                .filter(candidate -> editDistance(candidate, key) <= 3)
                .findFirst()
                .map(candidate -> "is not a setting; did you mean " + candidate + "?")
                .orElse("is not a setting; expected one of " + siblings(key));
    }

    private List<String> siblings(String key) {
        List<String> siblingKeys =
                new ArrayList<>(
                        knownKeys.stream()
                                .filter(candidate -> parent(candidate).equals(parent(key)))
                                .toList());
        if (siblingKeys.isEmpty()) {
            knownKeys.stream()
                    .map(candidate -> candidate.replaceAll("\\..*", ""))
                    .distinct()
                    .forEach(siblingKeys::add);
        }
        return siblingKeys;
    }

    private static String parent(String key) {
        int dot = key.lastIndexOf('.');
        return dot < 0 ? "" : key.substring(0, dot);
    }

    /**
     * Returns a key's environment variable: {@code PORTOLAN_NODE_DATA_DIR} for {@code
     * node.dataDir}.
     */
    static String environmentVariable(String key) {
        return ENVIRONMENT_PREFIX
                + key.replaceAll("([a-z])([A-Z])", "$1_$2")
                        .replaceAll("[.\\[\\]]+", "_")
                        .toUpperCase(Locale.ROOT);
    }

    private static Duration parseDuration(String text) {
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "\""
                            + text
                            + "\" is not a duration: write a whole number with a unit, such as"
                            + " 500ms, 30s, 5m or 1h");
        }
        long amount = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            default -> Duration.ofHours(amount);
        };
    }

    private static String formatDuration(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    /** Returns the Levenshtein distance. */
    private static int editDistance(String a, String b) {
        int[] row = IntStream.rangeClosed(0, b.length()).toArray();
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int above = row[j];
                int substitutionCost = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                row[j] =
                        Math.min(Math.min(row[j] + 1, row[j - 1] + 1), diagonal + substitutionCost);
                diagonal = above;
            }
        }
        return row[b.length()];
    }
}

package dev.portolan.daemon.docs;

import static dev.portolan.daemon.docs.MarkdownPage.code;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Generates the settings reference. Keys and descriptions come from the records of {@link
 * PortolanConfig} and their Javadoc; defaults and ranges come from {@link ConfigReader}.
 */
final class SettingsReference {
    /** The components whose path differs from their key in the settings file. */
    private static final Map<String, String> KEYS =
            Map.of(
                    "security.keyFile",
                    "encryption.keyFile",
                    "security.vault",
                    "vault",
                    "security.tls",
                    "api.tls",
                    "security.oidc",
                    "api.oidc",
                    "security.maxTokenLifetime",
                    "api.maxTokenLifetime",
                    "security.audit",
                    "audit");

    private static final Pattern RANGE = Pattern.compile("(\\d+\\w* to \\d+\\w*), not");

    private final Map<String, String[]> rowsByKey = new TreeMap<>();
    private final Path sources;

    private SettingsReference(Path sources) {
        this.sources = sources;
    }

    static MarkdownPage render(Path sources) throws Exception {
        var reference = new SettingsReference(sources);
        reference.addRecord(
                "", PortolanConfig.class, ((ConfigResult.Valid) read(Map.of())).config());
        var page =
                new MarkdownPage()
                        .block(
                                """
                                # Settings
                                A control node reads its settings from three sources. Each overrides the ones before it:

                                1. The YAML file of `--config`; see the [sample](../../deploy/config/portolan.yaml).  Only the file can set a list of objects.
                                2. Environment variables, such as `PORTOLAN_NODE_DATA_DIR` for `node.dataDir`.
                                3. Flags, such as `--set node.dataDir=/data`. Here and in the environment, commas separate the elements of a list.

                                `portolan config check FILE` reports every error, including unknown keys. A duration is a whole number with `ms`, `s`, `m` or `h`.
                                """);
        page.table("Key", "Type", "Default", "Description");
        reference.rowsByKey.values().forEach(page::row);
        return page;
    }

    private void addRecord(String prefix, Class<?> owner, @Nullable Object defaults)
            throws Exception {
        for (RecordComponent component : owner.getRecordComponents()) {
            String key =
                    KEYS.getOrDefault(prefix + component.getName(), prefix + component.getName());
            Class<?> type =
                    component.getGenericType() instanceof ParameterizedType generic
                            ? (Class<?>) generic.getActualTypeArguments()[0]
                            : component.getType();
            boolean isList = component.getType() == List.class || component.getType() == Map.class;
            boolean isPlain = !isList && component.getType() != Optional.class;
            boolean isSection =
                    type.isRecord() && type.getPackageName().equals(owner.getPackageName());
            Object value =
                    isPlain && defaults != null ? component.getAccessor().invoke(defaults) : null;
            if (!prefix.isEmpty()) {
                String typeName =
                        (isList ? "list of " : "") + (isSection ? "object" : typeName(key, type));
                rowsByKey.put(
                        key,
                        new String[] {
                            code(key),
                            typeName,
                            isSection || key.startsWith("storage.total.") ? "" : format(value),
                            description(component)
                        });
            }
            if (isSection) {
                addRecord(key + (isList ? "[]." : "."), type, value);
            }
        }
    }

    private static String typeName(String key, Class<?> type) {
        return switch (type.getSimpleName()) {
            case "int" -> "integer, " + range(key, "-1");
            case "Duration" -> "duration, " + range(key, "999999h");
            case "HostPort" -> "host:port";
            case "URI" -> "URL";
            case "LogFormat" -> "string";
            case "Engine" -> "`embedded`, `etcd` or `atomix`";
            default -> type.getSimpleName().toLowerCase(Locale.ROOT);
        };
    }

    /** Returns the range that the reader names when it rejects a value. */
    private static String range(String key, String outOfRange) {
        String problems = ((ConfigResult.Invalid) read(Map.of(key, outOfRange))).describe();
        var range = RANGE.matcher(problems);
        assertThat(range.find()).as("a range in: %s", problems).isTrue();
        return range.group(1);
    }

    private static ConfigResult read(Map<String, String> flags) {
        return ConfigReader.read(new ConfigSources("defaults", "", Map.of(), flags));
    }

    private static String format(@Nullable Object value) {
        if (value instanceof Duration duration) {
            return code(
                    duration.toMillisPart() == 0
                            ? duration.toSeconds() + "s"
                            : duration.toMillis() + "ms");
        }
        return value == null ? "" : code(value);
    }

    private String description(RecordComponent component) throws IOException {
        Class<?> owner = component.getDeclaringRecord();
        String source =
                Files.readString(
                        sources.resolve(owner.getNestHost().getName().replace('.', '/') + ".java"));
        int end = source.lastIndexOf("*/", source.indexOf("record " + owner.getSimpleName() + "("));
        String javadoc =
                source.substring(source.lastIndexOf("/**", end), end).replaceAll("\\n[ *]*", " ");
        var tag =
                Pattern.compile("@param " + component.getName() + " (.)(.*?) *(@param|$)")
                        .matcher(javadoc);
        assertThat(tag.find()).as("@param %s of %s", component.getName(), owner).isTrue();
        String text = (tag.group(1) + tag.group(2)).replaceAll("\\{@code (.*?)}", "`$1`");
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1) + ".";
    }
}

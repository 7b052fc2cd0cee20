package dev.portolan.config;

import java.util.Map;

/**
 * The raw inputs of the daemon's settings. Flags override the environment, which overrides the
 * file.
 *
 * @param fileName the settings file's name, for error messages; empty if there is no file
 * @param yaml the file's text, or empty
 * @param environment the process environment: {@code PORTOLAN_API_LISTEN} sets {@code api.listen},
 *     and {@code PORTOLAN_NODE_DATA_DIR} sets {@code node.dataDir}; variables without the prefix
 *     are ignored
 * @param flags the values of {@code --set key=value}, by key
 */
public record ConfigSources(
        String fileName, String yaml, Map<String, String> environment, Map<String, String> flags) {
    public ConfigSources {
        environment = Map.copyOf(environment);
        flags = Map.copyOf(flags);
    }

    /** Returns sources that consist of a settings file only. */
    public static ConfigSources ofFile(String fileName, String yaml) {
        return new ConfigSources(fileName, yaml, Map.of(), Map.of());
    }
}

package dev.portolan.config;

/**
 * One error in the daemon's settings.
 *
 * @param location the source of the value: {@code portolan.yaml:12}, {@code environment
 *     PORTOLAN_API_LISTEN} or {@code flag --set}
 * @param key the setting, such as {@code api.listen}; empty if the error concerns the whole source
 * @param message a description of the error and of the expected value
 */
public record ConfigProblem(String location, String key, String message) {
    @Override
    public String toString() {
        return location + ": " + (key.isEmpty() ? "" : key + ": ") + message;
    }
}

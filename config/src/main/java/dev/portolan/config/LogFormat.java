package dev.portolan.config;

import java.util.Locale;

/** The encoding of log events. */
public enum LogFormat {
    TEXT,
    JSON;

    /** Parses a setting, and throws {@link IllegalArgumentException} if it names no format. */
    public static LogFormat parse(String text) {
        return switch (text) {
            case "text" -> TEXT;
            case "json" -> JSON;
            default ->
                    throw new IllegalArgumentException(
                            "must be text or json, not \"" + text + "\"");
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package dev.portolan.dns.corefile;

import java.util.Map;

/**
 * The expansion of the environment variables <code>{$NAME}</code> and <code>{%NAME%}</code> in a
 * Corefile. An unset variable expands to the empty string.
 */
final class VariableExpander {
    private final Map<String, String> environment;

    VariableExpander(Map<String, String> environment) {
        this.environment = environment;
    }

    String expand(String text) {
        return replace(replace(text, "{%", "%}"), "{$", "}");
    }

    private String replace(String text, String open, String close) {
        String replaced = text;
        int start = replaced.indexOf(open);
        while (start >= 0) {
            int end = replaced.indexOf(close, start);
            if (end <= start + open.length()) {
                return replaced;
            }
            String reference = replaced.substring(start, end + close.length());
            String name = replaced.substring(start + open.length(), end);
            replaced = replaced.replace(reference, environment.getOrDefault(name, ""));
            start = replaced.indexOf(open);
        }
        return replaced;
    }
}

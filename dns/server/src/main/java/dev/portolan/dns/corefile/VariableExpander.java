package dev.portolan.dns.corefile;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The expansion of the environment variables <code>{$NAME}</code> and <code>{%NAME%}</code> in a
 * Corefile. An unset variable expands to the empty string. Values are expanded too, as in CoreDNS,
 * except for circular references.
 */
final class VariableExpander {
    private final Map<String, String> environment;

    VariableExpander(Map<String, String> environment) {
        this.environment = environment;
    }

    String expand(String text) {
        return replace(replace(text, "{%", "%}", new HashSet<>()), "{$", "}", new HashSet<>());
    }

    private String replace(String text, String open, String close, Set<String> expanding) {
        int start = text.indexOf(open);
        int end = text.indexOf(close, start);
        if (start < 0 || end <= start + open.length()) {
            return text;
        }
        String name = text.substring(start + open.length(), end);
        String value = open + name + close;
        if (expanding.add(name)) {
            value = replace(environment.getOrDefault(name, ""), open, close, expanding);
            expanding.remove(name);
        }
        return text.substring(0, start)
                + value
                + replace(text.substring(end + close.length()), open, close, expanding);
    }
}

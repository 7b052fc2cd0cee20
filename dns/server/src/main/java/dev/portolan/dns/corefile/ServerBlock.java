package dev.portolan.dns.corefile;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A parsed server block. The tokens of a repeated directive are concatenated. The order of
 * different directives does not matter.
 *
 * @param keys the zones and addresses before the brace, with environment variables expanded
 * @param directives the tokens of each directive, starting with its name
 */
public record ServerBlock(List<CorefileToken> keys, Map<String, List<CorefileToken>> directives) {
    public ServerBlock {
        keys = List.copyOf(keys);
        Map<String, List<CorefileToken>> copy = new LinkedHashMap<>();
        directives.forEach((name, tokens) -> copy.put(name, List.copyOf(tokens)));
        directives = java.util.Collections.unmodifiableMap(copy);
    }

    /** Returns all occurrences of a directive, in source order. */
    public List<Directive> named(String name) {
        List<Directive> occurrences = new ArrayList<>();
        var reader = new DirectiveReader(directives.getOrDefault(name, List.of()));
        while (reader.hasNext()) {
            occurrences.add(reader.next());
        }
        return occurrences;
    }
}

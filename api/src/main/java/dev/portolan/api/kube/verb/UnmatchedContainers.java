package dev.portolan.api.kube.verb;

import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.policy.OverrideRule;
import dev.portolan.model.resource.Document;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the container names in override rules that match in none of the selected objects. Such a
 * name is probably mistyped, but a later workload may have it. Not thread-safe.
 */
final class UnmatchedContainers {

    private final Map<String, Set<String>> unmatched = new LinkedHashMap<>();

    /** Records a template that the rules select, or a copy of it. */
    void add(List<OverrideRule> rules, Document object) {
        Set<String> present = OverrideTarget.containerNames(object);
        if (present.isEmpty()) {
            return;
        }
        for (OverrideRule rule : rules) {
            unmatched
                    .computeIfAbsent(rule.name(), _ -> new TreeSet<>(rule.namedContainers()))
                    .removeAll(present);
        }
    }

    Stream<String> warnings() {
        return unmatched.entrySet().stream()
                .flatMap(entry ->
                        entry.getValue().stream().map(name -> warning(entry.getKey(), name)));
    }

    private static String warning(String rule, String container) {
        return "override \"%s\" names the container \"%s\", which no selected object has"
                .formatted(rule, container);
    }
}

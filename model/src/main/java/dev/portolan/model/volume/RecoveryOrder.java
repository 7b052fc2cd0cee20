package dev.portolan.model.volume;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Orders the recovery of several applications by {@code spec.dependsOn} and {@code spec.priority}.
 * Pure.
 */
public final class RecoveryOrder {
    private RecoveryOrder() {}

    /**
     * Divides the applications into waves, each of which can move at the same time. An application
     * follows its dependencies and all applications of higher priority. A dependency inherits the
     * priority of its dependents. Dependencies that are not in the list are ignored.
     *
     * @throws IllegalArgumentException naming the applications of a dependency cycle
     */
    public static List<List<ProtectedApplication>> waves(List<ProtectedApplication> applications) {
        Map<String, ProtectedApplication> remaining = new TreeMap<>();
        applications.forEach(
                application -> remaining.put(application.qualifiedName(), application));
        List<List<ProtectedApplication>> waves = new ArrayList<>();
        while (!remaining.isEmpty()) {
            int highest =
                    remaining.values().stream()
                            .mapToInt(application -> application.spec().priority())
                            .max()
                            .orElseThrow();
            Set<String> needed = new TreeSet<>();
            for (ProtectedApplication application : remaining.values()) {
                if (application.spec().priority() == highest) {
                    visit(application.qualifiedName(), remaining, new ArrayList<>(), needed);
                }
            }
            List<ProtectedApplication> wave =
                    remaining.values().stream()
                            .filter(application -> needed.contains(application.qualifiedName()))
                            .filter(application ->
                                    application.dependencies().stream()
                                            .noneMatch(remaining::containsKey))
                            .toList();
            wave.forEach(application -> remaining.remove(application.qualifiedName()));
            waves.add(wave);
        }
        return waves;
    }

    private static void visit(
            String name,
            Map<String, ProtectedApplication> applications,
            List<String> path,
            Set<String> visited) {
        if (path.contains(name)) {
            throw new IllegalArgumentException(
                    "spec.dependsOn forms a cycle: "
                            + String.join(" -> ", path.subList(path.indexOf(name), path.size()))
                            + " -> "
                            + name
                            + "; remove one of these dependencies");
        }
        ProtectedApplication application = applications.get(name);
        if (application != null && visited.add(name)) {
            path.add(name);
            application.dependencies().forEach(next -> visit(next, applications, path, visited));
            path.removeLast();
        }
    }
}

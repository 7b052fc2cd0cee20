package dev.portolan.config;

import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The parser of the settings file. It flattens YAML into scalars keyed by path, such as {@code
 * control.peers[0].name}, and keeps line numbers for error messages.
 */
final class YamlSettings {
    private final String fileName;
    private final List<ConfigProblem> problems;
    private final Map<String, SettingValue> values = new LinkedHashMap<>();

    private YamlSettings(String fileName, List<ConfigProblem> problems) {
        this.fileName = fileName;
        this.problems = problems;
    }

    /** Returns the scalars by path, in file order, and adds syntax errors to {@code problems}. */
    static Map<String, SettingValue> flatten(
            String fileName, String yaml, List<ConfigProblem> problems) {
        YamlSettings settings = new YamlSettings(fileName, problems);
        try {
            new Compose(LoadSettings.builder().setUseMarks(true).build())
                    .composeString(yaml)
                    .ifPresent(settings::walkRoot);
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
            problems.add(
                    new ConfigProblem(fileName + ":" + line, "", "is not YAML: " + e.getProblem()));
        } catch (YamlEngineException e) {
            problems.add(new ConfigProblem(fileName, "", "is not YAML: " + e.getMessage()));
        } catch (StackOverflowError e) { // The parser is recursive, and has no limit on depth.
            problems.add(
                    new ConfigProblem(
                            fileName, "", "is nested too deeply, or an alias contains itself"));
        }
        return settings.values;
    }

    /** Returns nested YAML for values that are keyed by path; the inverse of {@link #flatten}. */
    static String render(Map<String, Object> values) {
        return new Dump(DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build())
                .dumpToString(nest(values));
    }

    private static Map<String, Object> nest(Map<String, Object> values) {
        Map<String, Object> nested = new TreeMap<>();
        Map<String, Map<String, Object>> sections = new TreeMap<>();
        values.forEach((path, value) -> {
            String[] parts = path.split("\\.", 2);
            if (parts.length == 1) {
                nested.put(path, value);
            } else {
                sections.computeIfAbsent(parts[0], _ -> new TreeMap<>()).put(parts[1], value);
            }
        });
        sections.forEach((name, section) -> nested.put(name, nest(section)));
        return nested;
    }

    private void walkRoot(Node node) {
        if (node instanceof MappingNode) {
            walk("", node);
        } else if (!(node instanceof ScalarNode scalar && scalar.getValue().isEmpty())) {
            problems.add(
                    new ConfigProblem(
                            location(node),
                            "",
                            "must be a mapping of sections such as node:, api: and dns:"));
        }
    }

    private void walk(String path, Node node) {
        switch (node) {
            case MappingNode mapping -> mapping.getValue().forEach(entry -> walkEntry(path, entry));
            case SequenceNode sequence -> {
                int index = 0;
                for (Node item : sequence.getValue()) {
                    walk(path + "[" + index++ + "]", item);
                }
            }
            case ScalarNode scalar -> put(path, scalar);
            default ->
                    problems.add(
                            new ConfigProblem(
                                    location(node), path, "aliases are not supported here"));
        }
    }

    private void walkEntry(String path, NodeTuple entry) {
        if (entry.getKeyNode() instanceof ScalarNode key) {
            walk(
                    path.isEmpty() ? key.getValue() : path + "." + key.getValue(),
                    entry.getValueNode());
        } else {
            problems.add(
                    new ConfigProblem(
                            location(entry.getKeyNode()), path, "a key must be a scalar"));
        }
    }

    private void put(String path, ScalarNode scalar) {
        SettingValue earlier =
                values.putIfAbsent(path, new SettingValue(scalar.getValue(), location(scalar)));
        if (earlier != null) {
            problems.add(
                    new ConfigProblem(
                            location(scalar),
                            path,
                            "is set twice; first at " + earlier.location()));
        }
    }

    private String location(Node node) {
        return fileName
                + Optional.of(node)
                        .flatMap(Node::getStartMark)
                        .map(mark -> ":" + (mark.getLine() + 1))
                        .orElse("");
    }
}

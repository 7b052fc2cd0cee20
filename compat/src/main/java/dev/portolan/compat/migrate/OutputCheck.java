package dev.portolan.compat.migrate;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.ValidationReport;
import dev.portolan.model.autoscale.ScalingSchedule;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceType;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the native objects that a control cluster would refuse, as far as it shows offline. */
final class OutputCheck {
    private final Set<String> definedKinds;

    OutputCheck(List<Document> objects) {
        definedKinds =
                objects.stream()
                        .filter(object -> object.kind().equals("CustomResourceDefinition"))
                        .map(definition ->
                                definition.text("spec", "group")
                                        + "/"
                                        + definition.text("spec", "names", "kind"))
                        .collect(Collectors.toSet());
    }

    /** Returns the findings, at the same field of the source if it has one. */
    List<Finding> findings(Document object, Manifest source) {
        String group = ResourceType.groupOf(object.apiVersion());
        Optional<ServedKind> kind =
                KindRegistry.federation().byKind(object.apiVersion(), object.kind());
        boolean isTemplate = source.object().kind().equals("Federated" + object.kind());
        if (kind.isPresent()) {
            String prefix = isTemplate ? "spec.template." : "";
            String refusal = "Portolan would refuse the " + object.kind() + ": ";
            return problems(object, kind.get()).entrySet().stream()
                    .map(problem ->
                            source.finding(
                                    Finding.Severity.LOST,
                                    prefix + problem.getKey(),
                                    refusal + problem.getValue()))
                    .toList();
        }
        if (!group.contains(".") || KindRegistry.federation().reservesGroup(group)) {
            return List.of(
                    source.finding(
                            Finding.Severity.LOST,
                            "apiVersion",
                            "Portolan does not serve "
                                    + object.apiVersion()
                                    + " "
                                    + object.kind()));
        }
        return definedKinds.contains(group + "/" + object.kind())
                ? List.of()
                : List.of(
                        source.finding(
                                Finding.Severity.CHANGED,
                                "kind",
                                "needs its CustomResourceDefinition; apply that first"));
    }

    private static Map<String, String> problems(Document object, ServedKind kind) {
        Map<String, String> problems = new LinkedHashMap<>();
        ValidationReport report = SchemaValidator.validate(kind.schema(), object.node());
        report.unknownFields().forEach(field -> problems.put(field, "unknown field"));
        // The message may quote the value.
        report.problems()
                .forEach(problem ->
                        problems.put(
                                problem.field(),
                                kind.type().equals(ResourceType.SECRETS)
                                        ? "invalid value"
                                        : problem.message()));
        try {
            if (problems.isEmpty() && kind.kind().endsWith(PlacementPolicy.KIND)) {
                var _ = PlacementPolicy.read(object);
            } else if (problems.isEmpty() && OverridePolicy.isType(kind.type())) {
                var _ = OverridePolicy.read(object);
            } else if (problems.isEmpty() && kind.kind().equals(ScalingSchedule.KIND)) {
                var _ = ScalingSchedule.read(object);
            }
        } catch (DocumentException e) {
            problems.put(e.field(), e.problem());
        }
        return problems;
    }
}

package dev.portolan.compat.migrate;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.compat.kubefed.KubeFedTranslator;
import dev.portolan.compat.kubefed.Translation;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the control cluster's {@link KubeFedTranslator} on a directory. The translator ignores
 * unknown fields, so this class lists the known ones.
 */
public final class KubeFedMigration {
    /** The fields of {@code spec}. A step {@code *} stands for every element or entry. */
    private static final List<String> FEDERATED_FIELDS =
            List.of(
                    "template",
                    "retainReplicas",
                    "placement.clusters.*.name",
                    "placement.clusterSelector.matchLabels",
                    "placement.clusterSelector.matchExpressions.*.key|operator|values",
                    "overrides.*.clusterName",
                    "overrides.*.clusterOverrides.*.op|path|value");

    private static final Map<String, List<String>> FIELDS_BY_KIND =
            Map.of(
                    "KubeFedConfig", List.of("*"),
                    "KubeFedCluster",
                            List.of(
                                    "apiEndpoint|caBundle|disabledTLSValidations|proxyURL",
                                    "secretRef.name"),
                    "FederatedTypeConfig",
                            List.of(
                                    "propagation|statusCollection|statusType",
                                    "targetType|federatedType.group|version|kind|pluralName|scope"),
                    "ReplicaSchedulingPreference",
                            List.of(
                                    "targetKind|totalReplicas|rebalance|intersectWithClusterSelector",
                                    "clusters.*.minReplicas|maxReplicas|weight"));

    private KubeFedMigration() {}

    public static void translate(Migration migration) {
        List<SourceField> sources = migration.sources();
        List<Document> objects = sources.stream().map(SourceField::object).toList();
        sources.stream()
                .filter(source -> !KubeFedTranslator.isKubeFed(source.object()))
                .forEach(migration::passThrough);
        var translations = KubeFedTranslator.translate(objects).iterator();
        Set<String> names =
                objects.stream()
                        .map(object -> nameOf(object.kind(), object.namespace(), object.name()))
                        .collect(Collectors.toSet());
        for (SourceField source : sources) {
            if (KubeFedTranslator.isKubeFed(source.object())) {
                Translation translation = translations.next();
                translation.objects().forEach(object -> migration.add(object, source));
                reportProblems(source, translation);
                reportMissingObjects(source, translation, names);
            }
        }
    }

    private static void reportProblems(SourceField source, Translation translation) {
        String kind = source.object().kind();
        for (Translation.Problem problem : translation.problems()) {
            source.report(
                    kind.equals("KubeFedConfig") ? Finding.Severity.CHANGED : Finding.Severity.LOST,
                    problem.field(),
                    problem.message() + (problem.fatal() ? "; the object is left out" : ""));
        }
        if (translation.failure().isPresent()) {
            source.skip();
        }
        if (translation.failure().isEmpty() && !kind.equals("KubeFedCluster")) {
            ExportedObjects.reportUnusedMetadata(
                    source,
                    Set.of(KubeFedNames.ORPHAN_ANNOTATION, PolicyAuthor.TAKE_OVER_ANNOTATION));
        }
        ExportedObjects.skipEnvelope(source);
        FIELDS_BY_KIND
                .getOrDefault(kind, FEDERATED_FIELDS)
                .forEach(pattern -> skip(source.get("spec"), List.of(pattern.split("\\.", -1))));
    }

    private static void skip(SourceField field, List<String> steps) {
        if (steps.isEmpty()) {
            field.skip();
            return;
        }
        Stream<SourceField> children =
                steps.getFirst().equals("*")
                        ? Stream.concat(field.items().stream(), field.entries().values().stream())
                        : Stream.of(steps.getFirst().split("\\|", -1)).map(field::get);
        children.forEach(child -> skip(child, steps.subList(1, steps.size())));
    }

    private static void reportMissingObjects(
            SourceField source, Translation translation, Set<String> names) {
        Document object = source.object();
        if (translation.failure().isPresent()) {
            return;
        }
        if (object.kind().equals("ReplicaSchedulingPreference")) {
            if (!names.contains(
                    nameOf(object.text("spec", "targetKind"), object.namespace(), object.name()))) {
                source.lost(
                        "its "
                                + object.text("spec", "targetKind")
                                + " is not in the input; migrate both together");
            }
        } else if (translation.policy().filter(policy -> !policy.namespace().isNone()).isPresent()
                && !names.contains(
                        nameOf(
                                "FederatedNamespace",
                                object.namespace(),
                                object.namespace().name()))) {
            source.get("metadata", "namespace")
                    .changed(
                            "its FederatedNamespace is not in the input, so it does not limit the"
                                    + " members");
        }
    }

    private static String nameOf(String kind, Namespace namespace, String name) {
        return kind + "/" + namespace + "/" + name;
    }
}

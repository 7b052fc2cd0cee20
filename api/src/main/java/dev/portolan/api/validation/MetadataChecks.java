package dev.portolan.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The checks of labels, annotations, finalizers and owner references. */
final class MetadataChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "labels", MetadataChecks::labels,
                    "annotations", MetadataChecks::annotations,
                    "namespaceFinalizers", MetadataChecks::namespaceFinalizers,
                    "usableSelector", MetadataChecks::usableSelector,
                    "templateMetadata", MetadataChecks::templateMetadata);

    private static final Set<String> STANDARD_FINALIZERS =
            Set.of("kubernetes", "orphan", "foregroundDeletion");

    private MetadataChecks() {}

    /** Checks the metadata of a whole object, except for its name. */
    static void objectMetadata(Field metadata) {
        labels(metadata.get("labels"));
        qualifiedNames(metadata);
        metadata.get("finalizers").items().forEach(MetadataChecks::standardOrPrefixed);
        ownerReferences(metadata.get("ownerReferences"));
    }

    /** Checks the syntax of annotation keys and finalizers, which is the same for every kind. */
    static void qualifiedNames(Field metadata) {
        annotations(metadata.get("annotations"));
        Field finalizers = metadata.get("finalizers");
        finalizers
                .items()
                .forEach(finalizer -> TextFormat.QUALIFIED_NAME.check(finalizer.at(finalizers)));
    }

    private static void labels(Field labels) {
        for (String key : labels.keys()) {
            TextFormat.QUALIFIED_NAME.check(labels.withText(key));
            TextFormat.LABEL_VALUE.check(labels.key(key).at(labels));
        }
    }

    private static void annotations(Field annotations) {
        annotations
                .keys()
                .forEach(key -> TextFormat.DRIVER_QUALIFIED_NAME.check(annotations.withText(key)));
    }

    private static void templateMetadata(Field template) {
        labels(template.get("metadata.labels").at(template.get("labels")));
        annotations(template.get("metadata.annotations").at(template.get("annotations")));
    }

    private static void usableSelector(Field selector) {
        if (selector.hasErrors()) {
            selector.invalid("invalid label selector");
        }
    }

    private static void namespaceFinalizers(Field finalizers) {
        for (Field finalizer : finalizers.items()) {
            TextFormat.QUALIFIED_NAME.check(finalizer.at(finalizers));
            standardOrPrefixed(finalizer.at(finalizers));
        }
    }

    private static void standardOrPrefixed(Field finalizer) {
        if (!finalizer.text().contains("/") && !STANDARD_FINALIZERS.contains(finalizer.text())) {
            finalizer.invalid(
                    "name is neither a standard finalizer name nor is it fully qualified");
        }
    }

    private static void ownerReferences(Field references) {
        Set<String> controllers = new HashSet<>();
        for (Field reference : references.items()) {
            for (String name : List.of("apiVersion", "kind", "name", "uid")) {
                if (reference.get(name).isEmpty()) {
                    reference.get(name).at(references.get(name)).invalid("must not be empty");
                }
            }
            if (reference.get("controller").is("true")
                    && controllers.add(reference.get("uid").text())
                    && controllers.size() == 2) {
                references.invalid("Only one reference can have Controller set to true");
            }
        }
    }
}

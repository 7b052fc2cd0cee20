package dev.portolan.compat.migrate.karmada;

import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The manifests of a directory, divided into Karmada's own objects and the templates. */
final class KarmadaInput {
    private static final Namespace DEFAULT = Namespace.of("default");

    private final List<SourceField> karmadaObjects = new ArrayList<>();
    private final List<SourceField> templates = new ArrayList<>();
    private final Map<String, List<Document>> templatesByKind = new HashMap<>();

    KarmadaInput(List<SourceField> sources) {
        for (SourceField source : sources) {
            Document object = source.object();
            if (ResourceType.groupOf(object.apiVersion()).endsWith(".karmada.io")) {
                karmadaObjects.add(source);
            } else {
                templates.add(source);
                templatesByKind.computeIfAbsent(object.kind(), _ -> new ArrayList<>()).add(object);
            }
        }
    }

    List<SourceField> karmadaObjects() {
        return karmadaObjects;
    }

    List<SourceField> karmadaObjects(String... kinds) {
        return karmadaObjects.stream()
                .filter(source -> List.of(kinds).contains(source.object().kind()))
                .toList();
    }

    List<SourceField> templates() {
        return templates;
    }

    List<Document> templates(String kind) {
        return templatesByKind.getOrDefault(kind, List.of());
    }

    /** Returns the templates that any of the selectors matches. */
    List<Document> selectedBy(List<KarmadaSelector> selectors) {
        return selectors.stream()
                .flatMap(selector -> templates(selector.kind()).stream().filter(selector::matches))
                .distinct()
                .toList();
    }

    /** Returns the namespace in which kubectl would create a namespaced object. */
    static Namespace namespaceOf(Document object) {
        return object.namespace().isNone() ? DEFAULT : object.namespace();
    }

    /** Returns the namespace to which a policy is confined; none for a cluster-scoped one. */
    static Namespace scopeOf(SourceField policy) {
        return policy.object().kind().startsWith("Cluster")
                ? Namespace.NONE
                : namespaceOf(policy.object());
    }
}

package dev.portolan.compat.kubefed;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceType;

import java.util.List;

/** Translates the objects of KubeFed v2 into Portolan's own. Pure. */
public final class KubeFedTranslator {
    private KubeFedTranslator() {}

    /** Returns true if the object belongs to one of KubeFed's API groups. */
    public static boolean isKubeFed(Document object) {
        return KubeFedNames.isGroup(ResourceType.groupOf(object.apiVersion()));
    }

    /**
     * Returns one translation for each KubeFed object among the manifests, in their order. The
     * other manifests are read only for the Secrets of KubeFedClusters. Never throws for bad input.
     */
    public static List<Translation> translate(List<Document> manifests) {
        var context = new ManifestContext(manifests);
        return manifests.stream()
                .filter(KubeFedTranslator::isKubeFed)
                .map(source -> translate(source, context))
                .toList();
    }

    /** Translates one KubeFed object. Never throws for bad input. */
    public static Translation translate(Document source, KubeFedContext context) {
        try {
            if (source.name().isEmpty()) {
                throw new DocumentException("metadata.name", "is missing");
            }
            if (ResourceType.groupOf(source.apiVersion()).equals(KubeFedNames.TYPES_GROUP)) {
                return FederatedObject.translate(source, context);
            }
            return switch (source.kind()) {
                case "KubeFedCluster" -> KubeFedCluster.translate(source, context);
                case "FederatedTypeConfig" -> FederatedType.translate(source);
                case "ReplicaSchedulingPreference" -> ReplicaPreference.check(source);
                case "KubeFedConfig" -> translateConfig(source);
                default ->
                        throw new DocumentException(
                                "kind", source.kind() + " has no equivalent in Portolan");
            };
        } catch (DocumentException e) {
            return new Translation(
                    List.of(),
                    List.of(),
                    List.of(new Translation.Problem(e.field(), e.problem(), true)));
        }
    }

    /** Only {@code spec.scope} has an effect, which is on the federated objects beside it. */
    private static Translation translateConfig(Document config) {
        return new Translation(
                List.of(),
                List.of(),
                config.at("spec")
                        .propertyStream()
                        .filter(field -> !field.getKey().equals("scope"))
                        .map(field ->
                                Translation.Problem.ignored(
                                        "spec." + field.getKey(),
                                        "has no effect: it configures KubeFed's own controllers"))
                        .toList());
    }
}

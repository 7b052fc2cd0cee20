package dev.portolan.compat.kubefed;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The context of a list of manifests. Those without a namespace see only each other. */
final class ManifestContext implements KubeFedContext {
    private static final Map<String, ResourceType> TYPES =
            Map.of(
                    "FederatedNamespace", KubeFedNames.FEDERATED_NAMESPACES,
                    "ReplicaSchedulingPreference", KubeFedNames.PREFERENCES,
                    "KubeFedConfig", KubeFedNames.CONFIGS,
                    "FederatedTypeConfig", KubeFedNames.TYPE_CONFIGS,
                    "Secret", ResourceType.SECRETS);

    private final Map<ResourceKey, Document> byKey = new TreeMap<>();
    private final List<Document> typeConfigs = new ArrayList<>();

    ManifestContext(List<Document> manifests) {
        for (Document manifest : manifests) {
            ResourceType type = TYPES.get(manifest.kind());
            if (KubeFedNames.TYPE_CONFIGS.equals(type)) {
                typeConfigs.add(manifest);
            } else if (type != null) {
                byKey.put(new ResourceKey(type, manifest.namespace(), manifest.name()), manifest);
            }
        }
    }

    @Override
    public Optional<Document> get(ResourceKey key) {
        return Optional.ofNullable(byKey.get(key));
    }

    @Override
    public List<Document> typeConfigs() {
        return typeConfigs;
    }

    @Override
    public boolean isComplete() {
        return false;
    }
}

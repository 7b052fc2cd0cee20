package dev.portolan.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.DefaultRoles;
import dev.portolan.api.kube.verb.UidGenerator;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.workload.DefaultServiceAccount;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Creates the namespaces and default RBAC objects that a cluster starts with.
 *
 * <p>All control nodes may run this concurrently. Every method throws {@link StoreException} if the
 * store is not accepting writes.
 */
public final class SystemObjectInitializer {
    /**
     * Setting this annotation to {@code false} protects manual changes to a default role from being
     * overwritten.
     */
    private static final String AUTO_UPDATE_ANNOTATION =
            "rbac.authorization.kubernetes.io/autoupdate";

    private final ResourceStore store;
    private final InstantSource clock;
    private final RandomGenerator random;

    public SystemObjectInitializer(
            ResourceStore store, InstantSource clock, RandomGenerator random) {
        this.store = store;
        this.clock = clock;
        this.random = random;
    }

    /** Creates the namespaces that are missing. */
    public void ensureNamespaces(List<String> names) {
        for (String name : names) {
            ObjectNode namespace = newObject("v1", "Namespace", name);
            namespace
                    .withObject("/metadata")
                    .putObject("labels")
                    .put("kubernetes.io/metadata.name", name);
            namespace.putObject("status").put("phase", "Active");
            var _ = createIfAbsent(ResourceKey.of(ResourceType.NAMESPACES, name), namespace);
        }
    }

    /**
     * Creates the default roles, and updates existing ones whose rules differ from this release's.
     */
    public void ensureRoles(KindRegistry kinds) {
        for (Map.Entry<ResourceKey, ObjectNode> entry : DefaultRoles.of(kinds).entrySet()) {
            ResourceKey key = entry.getKey();
            ObjectNode object =
                    newObject(
                            entry.getValue().path("apiVersion").asText(),
                            entry.getValue().path("kind").asText(),
                            key.name());
            object.withObject("/metadata")
                    .putObject("annotations")
                    .put(AUTO_UPDATE_ANNOTATION, "true");
            ObjectNode desired = entry.getValue();
            if (desired.remove("metadata") instanceof ObjectNode metadata) {
                object.withObject("/metadata").setAll(metadata);
            }
            object.setAll(desired);
            if (!createIfAbsent(key, object)) {
                store.get(key, ReadConsistency.LINEARIZABLE)
                        .flatMap(existing -> updateIfOutdated(existing, desired))
                        .ifPresent(store::write);
            }
        }
    }

    /**
     * Creates the ServiceAccount {@code default}, unless it exists or the namespace has changed.
     */
    public void ensureDefaultServiceAccount(StoredObject namespace) {
        ResourceKey key = DefaultServiceAccount.keyIn(Namespace.of(namespace.key().name()));
        ObjectNode account = newObject("v1", "ServiceAccount", key.name());
        account.withObject("/metadata").put("namespace", key.namespace().name());
        // The precondition fails if a deletion of the namespace has begun.
        store.write(
                new Write.Create(
                        key,
                        Document.wrap(account),
                        Map.of(namespace.key(), namespace.revision())));
    }

    private static boolean isProtected(StoredObject role) {
        return "false".equals(role.content().annotations().get(AUTO_UPDATE_ANNOTATION));
    }

    private static Optional<Write> updateIfOutdated(StoredObject existing, ObjectNode desired) {
        boolean upToDate =
                desired.properties().stream()
                        .allMatch(field ->
                                existing.content().at(field.getKey()).equals(field.getValue()));
        return upToDate || isProtected(existing)
                ? Optional.empty()
                : Optional.of(Write.edit(existing, content -> content.setAll(desired)));
    }

    private ObjectNode newObject(String apiVersion, String kind, String name) {
        ObjectNode object = ObjectSkeleton.of(apiVersion, kind, Namespace.NONE, name);
        object.withObjectProperty("metadata")
                .put("uid", UidGenerator.next(random))
                .put(
                        "creationTimestamp",
                        clock.instant().truncatedTo(ChronoUnit.SECONDS).toString())
                .put("generation", 1);
        return object;
    }

    /** Returns true if the object was created, or false if it already existed. */
    private boolean createIfAbsent(ResourceKey key, ObjectNode object) {
        return switch (store.write(Write.create(key, Document.wrap(object)))) {
            case WriteOutcome.Written ignored -> true;
            case WriteOutcome.AlreadyExists ignored -> false;
            case WriteOutcome.NotFound other -> throw unexpected(other);
            case WriteOutcome.Conflict other -> throw unexpected(other);
        };
    }

    private static IllegalStateException unexpected(WriteOutcome outcome) {
        return new IllegalStateException("unexpected outcome of a create: " + outcome);
    }
}

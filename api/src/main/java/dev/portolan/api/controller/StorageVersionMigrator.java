package dev.portolan.api.controller;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.interpreters.patch.JsonTreeLimits;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.CustomKind;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Converts stored objects after a definition with a conversion webhook has changed its storage
 * version. Placement and propagation call no webhook, so they need all objects of a kind in one
 * version.
 */
final class StorageVersionMigrator implements Reconciler<ResourceKey> {
    private final ResourceStore store;
    private final Supplier<KindRegistry> kinds;

    /** Owned by the thread that calls {@link #observe}. */
    private final Map<ResourceType, CustomKind> definitions = new HashMap<>();

    StorageVersionMigrator(ResourceStore store, Supplier<KindRegistry> kinds) {
        this.store = store;
        this.kinds = kinds;
    }

    @Override
    public boolean watchesAllTypes() {
        return true;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        StoredObject object = event.object();
        if (!object.key().type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            enqueueIfOutdated(object, enqueue);
            return;
        }
        CustomKind kind = CustomKind.of(object.content(), _ -> Optional.empty());
        if (event.type() == WatchEvent.Type.DELETED || !kind.hasConversionWebhook()) {
            definitions.remove(kind.type());
        } else {
            definitions.put(kind.type(), kind);
            store.listLocal(kind.type(), Namespace.NONE)
                    .forEach(stored -> enqueueIfOutdated(stored, enqueue));
        }
    }

    private void enqueueIfOutdated(StoredObject object, Consumer<ResourceKey> enqueue) {
        CustomKind kind = definitions.get(object.key().type());
        if (kind != null && kind.needsConversion(object.content())) {
            enqueue.accept(object.key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        StoredObject object = store.getLocal(key).orElse(null);
        ServedKind kind = kinds.get().byType(key.type()).orElse(null);
        if (object == null || kind == null || kind.conversionWebhook().isEmpty()) {
            return ReconcileResult.DONE;
        }
        Document original = VersionConversion.asRead(kind, object.content());
        Document converted = VersionConversion.stored(kind, original);
        if (converted.equals(original)) {
            return ReconcileResult.DONE;
        }
        Optional<String> problem =
                new JsonTreeLimits()
                        .check(converted.node())
                        .or(() ->
                                lostInRoundTrip(kind, original, converted)
                                        .map(path ->
                                                "loses %s; correct the webhook or the schema, or update the object to accept the loss"
                                                        .formatted(path)));
        if (problem.isPresent()) {
            throw new DocumentException(
                    "", "in " + converted.apiVersion() + ", the object " + problem.get());
        }
        return ReconcileResult.write(List.of(Write.update(key, converted, object.revision())));
    }

    /**
     * No user has asked for this write, so it must be reversible. Members report the status again.
     */
    private static Optional<String> lostInRoundTrip(
            ServedKind kind, Document original, Document converted) {
        // There is no way back to a version that the definition has dropped.
        if (!kind.applied()
                .orElseThrow()
                .definition()
                .schemas()
                .containsKey(original.apiVersion())) {
            return Optional.empty();
        }
        Document back =
                kind.conversionWebhook().orElseThrow().convert(converted, original.apiVersion());
        return firstLost(
                original.mutableCopy().without("status"),
                VersionConversion.asRead(kind, back).node());
    }

    /** Typed webhooks omit zero values, and respell quantities and durations. Neither is a loss. */
    private static Optional<String> firstLost(JsonNode before, JsonNode after) {
        if (before.isObject()) {
            return before.propertyStream()
                    .flatMap(field ->
                            firstLost(field.getValue(), after.path(field.getKey()))
                                    .map(rest -> "." + field.getKey() + rest)
                                    .stream())
                    .findFirst();
        }
        if (before.isArray()) {
            return IntStream.range(0, before.size())
                    .boxed()
                    .flatMap(i ->
                            firstLost(before.get(i), after.path(i))
                                    .map(rest -> "[" + i + "]" + rest)
                                    .stream())
                    .findFirst();
        }
        boolean isLost =
                (before.isTextual() || after.isTextual())
                        ? !before.asText("").isEmpty() && after.asText("").isEmpty()
                        : !before.isNull() && before.asDouble() != after.asDouble();
        return isLost ? Optional.of("") : Optional.empty();
    }
}

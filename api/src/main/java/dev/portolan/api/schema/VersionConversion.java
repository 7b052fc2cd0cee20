package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.structural.Defaulting;
import dev.portolan.api.schema.structural.Pruning;
import dev.portolan.api.schema.structural.StructuralSchema;
import dev.portolan.api.schema.structural.WorkBudget;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Optional;

/**
 * The conversion of a custom object between its stored and its served version. Under the strategy
 * {@code None}, the {@code apiVersion} changes, and fields that the other version lacks are pruned.
 * Under {@code Webhook}, a change of the version blocks, and can fail: see {@link
 * ConversionWebhook}. Objects of kinds without an applied definition stay as they are.
 */
public final class VersionConversion {
    /** A list is encoded in chunks of a fixed stored size, so a read must not grow objects much. */
    private static final long MAX_GROWTH_FACTOR = 16;

    private static final long MAX_GROWTH_BYTES = 32 * 1024;

    private VersionConversion() {}

    /**
     * Returns an object in the version of {@code kind}, with the defaults that its schema has now.
     * An object that was written in this version since the definition changed is not copied.
     */
    public static StoredObject served(ServedKind kind, StoredObject object) {
        if (kind.applied().isEmpty()) {
            return object;
        }
        AppliedVersion applied = kind.applied().get();
        String storedVersion = object.content().apiVersion();
        boolean isSameVersion = storedVersion.equals(kind.apiVersion());
        if (isSameVersion && object.revision().isAfter(applied.definition().revision())) {
            return object;
        }
        if (!isSameVersion && kind.conversionWebhook().isPresent()) {
            return served(kind, throughWebhook(kind, List.of(object)).getFirst());
        }
        ObjectNode content = conform(applied, storedVersion, object.content());
        if (!isSameVersion) {
            var _ = Pruning.prune(applied.schema(), content);
        }
        content.put("apiVersion", kind.apiVersion());
        return new StoredObject(
                object.key(), object.created(), object.revision(), Document.wrap(content));
    }

    /**
     * Makes the webhook calls that {@link #served} would make, so that it does not block on the
     * results.
     */
    public static List<StoredObject> throughWebhook(ServedKind kind, List<StoredObject> objects) {
        return kind.conversionWebhook()
                .map(webhook ->
                        webhook.convertAll(
                                objects, kind.apiVersion(), stored -> asRead(kind, stored)))
                .orElse(objects);
    }

    /**
     * Returns a stored object in its own version, pruned and defaulted by that schema as it is now.
     */
    public static Document asRead(ServedKind kind, Document stored) {
        return Document.wrap(conform(kind.applied().orElseThrow(), stored.apiVersion(), stored));
    }

    /** Returns an admitted object in the version in which it is stored. */
    public static Document stored(ServedKind kind, Document object) {
        Optional<String> storage =
                kind.applied()
                        .flatMap(applied -> applied.definition().storageApiVersion())
                        .filter(version -> !version.equals(object.apiVersion()));
        if (storage.isEmpty()) {
            return object;
        }
        Document converted =
                kind.conversionWebhook()
                        .map(webhook -> webhook.convert(object, storage.get()))
                        .orElse(object);
        return Document.wrap(conform(kind.applied().orElseThrow(), storage.get(), converted));
    }

    private static ObjectNode conform(AppliedVersion applied, String apiVersion, Document object) {
        StructuralSchema schema = applied.definition().schemas().get(apiVersion);
        ObjectNode content = object.mutableCopy().put("apiVersion", apiVersion);
        if (schema == null) {
            return content;
        }
        try {
            var _ = Pruning.prune(schema, content);
            Defaulting.apply(
                    schema,
                    content,
                    new WorkBudget(MAX_GROWTH_BYTES + MAX_GROWTH_FACTOR * object.weight()));
            return content;
        } catch (WorkBudget.ExceededException e) {
            // The object must stay readable and deletable. An update adds the defaults, or fails.
            return object.mutableCopy().put("apiVersion", apiVersion);
        }
    }
}

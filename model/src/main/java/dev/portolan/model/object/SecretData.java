package dev.portolan.model.object;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decoded access to the {@code data} and {@code stringData} of a Kubernetes Secret. Immutable. */
public record SecretData(Document secret) {
    /** Returns a new Secret with these values. */
    public static Document create(ResourceKey key, Map<String, String> values) {
        return new SecretData(Document.wrap(ObjectSkeleton.of("v1", "Secret", key))).with(values);
    }

    /** Returns {@code Secret NAMESPACE/NAME}, for error messages. */
    public String describe() {
        return "Secret " + secret.namespace() + "/" + secret.name();
    }

    /** Returns {@code Secret NAMESPACE/NAME, key KEY}, for error messages. */
    public String describeKey(String key) {
        return describe() + ", key " + key;
    }

    /**
     * Returns the decoded value; {@code stringData} takes precedence.
     *
     * @throws IllegalArgumentException if the value is not base64
     */
    public Optional<String> value(String key) {
        Optional<String> plain = secret.optionalText("stringData", key);
        return plain.isPresent()
                ? plain
                : secret.optionalText("data", key)
                        .map(encoded -> Base64Text.decode(describeKey(key), encoded));
    }

    /** Returns the Secret with these values set, and its other values unchanged. */
    public Document with(Map<String, String> values) {
        return secret.edit(root ->
                values.forEach((key, value) -> {
                    root.withObject("/data").put(key, Base64Text.encode(value));
                    if (root.get("stringData") instanceof ObjectNode plain) {
                        plain.remove(key);
                    }
                }));
    }

    public boolean has(String key) {
        return secret.has("stringData", key) || secret.has("data", key);
    }

    /** Returns the given keys that exist in the Secret. */
    public List<String> presentKeys(String... keys) {
        return Stream.of(keys).filter(this::has).toList();
    }

    @Override
    public String toString() {
        return "SecretData[" + describe() + ", values not shown]";
    }
}

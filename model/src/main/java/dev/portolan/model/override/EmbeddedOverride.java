package dev.portolan.model.override;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.interpreters.patch.JsonPatch;
import dev.portolan.interpreters.patch.JsonTreeLimits;
import dev.portolan.interpreters.patch.PatchException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A patch of the YAML or JSON document in a string, such as a file in a ConfigMap. Errors never
 * quote the document, which may be a Secret's.
 *
 * @param path the JSON pointer of the string, such as /data/config.yaml
 * @param format the language of the document
 * @param patch the operations, as in a JSON patch
 */
public record EmbeddedOverride(
        @Required String path, @Required Format format, @Required List<Operation> patch) {
    /** Keeps the digits of every number. */
    private static final ObjectReader JSON_READER =
            Json.mapper()
                    .reader()
                    .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    /** The language of the document. */
    public enum Format {
        YAML,
        JSON
    }

    /**
     * An {@code add}, {@code remove} or {@code replace} of RFC 6902, with a path inside the
     * document.
     *
     * @param op the operation
     * @param path a JSON pointer inside the document, such as /database/host
     * @param value the value for add and replace
     * @param valueExpression a CEL expression that returns the value. It has the same variables as
     *     in env
     */
    public record Operation(
            @Required @OpenApi(values = {"add", "remove", "replace"}) String op,
            @Required String path,
            Optional<JsonNode> value,
            Optional<ValueExpression> valueExpression) {
        public Operation {
            if (path.isEmpty() || !Set.of("add", "remove", "replace").contains(op)) {
                throw new IllegalArgumentException(
                        "an operation needs a path and an op: add, remove or replace");
            }
            PatchOperation.checkSyntax(path);
            value = PatchOperation.checkValue(op, value, valueExpression);
        }

        /** Returns the value for a copy, or null for a removal, and charges for the operation. */
        private JsonNode valueFor(OverrideTarget target) {
            JsonNode result =
                    value.or(() -> valueExpression.map(target::evaluate))
                            .orElse(NullNode.getInstance());
            target.charge((long) path.length() + result.toString().length());
            return result;
        }
    }

    public EmbeddedOverride {
        patch = List.copyOf(patch);
        if (format == null || patch.isEmpty()) {
            throw new IllegalArgumentException("needs a patch and a format: YAML or JSON");
        }
        PatchOperation.checkSyntax(path);
        PatchOperation.checkWritable(path);
    }

    /** Changes the copy in place, or throws an {@link OverrideException}. */
    public void applyTo(OverrideTarget target) {
        JsonNode field = target.root().at(path);
        if (!field.isTextual()) {
            throw new OverrideException("no string exists at " + path);
        }
        target.charge(field.textValue().length());
        boolean isEncoded = target.isSecret() && path.startsWith("/data/");
        String patched;
        try {
            String text = isEncoded ? decode(field.textValue()) : field.textValue();
            patched =
                    switch (format) {
                        case YAML -> patchYaml(text, target);
                        case JSON -> patchJson(text, target);
                    };
            target.charge(Math.max(0, patched.length() - text.length()));
        } catch (OverrideException | PatchException e) {
            throw new OverrideException("in the " + format + " at " + path + ", " + e.getMessage());
        }
        String stored =
                isEncoded
                        ? Base64.getEncoder()
                                .encodeToString(patched.getBytes(StandardCharsets.UTF_8))
                        : patched;
        JsonPatch.applyInPlace(target.root(), operation("replace", path, TextNode.valueOf(stored)));
    }

    private static String decode(String base64) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(Base64.getMimeDecoder().decode(base64)))
                    .toString();
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw new OverrideException("the text is not UTF-8");
        }
    }

    private String patchYaml(String text, OverrideTarget target) {
        var document = new EmbeddedYaml(text, target::charge);
        patch.forEach(
                change -> document.apply(change.op(), change.path(), change.valueFor(target)));
        return document.text();
    }

    private String patchJson(String text, OverrideTarget target) {
        JsonNode document;
        try {
            document = JSON_READER.readTree(text);
        } catch (JsonProcessingException | NumberFormatException e) {
            throw new OverrideException("the text is not one valid document");
        }
        patch.forEach(change ->
                JsonPatch.applyInPlace(
                        document, operation(change.op(), change.path(), change.valueFor(target))));
        Optional<String> excess = new JsonTreeLimits().check(document);
        if (excess.isPresent()) {
            throw new OverrideException("the document " + excess.get());
        }
        return document.toString();
    }

    private static JsonNode operation(String op, String path, JsonNode value) {
        return Json.mapper().createObjectNode().put("op", op).put("path", path).set("value", value);
    }
}

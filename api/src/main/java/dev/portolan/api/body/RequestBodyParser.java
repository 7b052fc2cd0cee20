package dev.portolan.api.body;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.schema.BoundedParser;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The parser of request bodies in JSON, YAML or Kubernetes protobuf. */
public final class RequestBodyParser {
    public static final String APPLY_PATCH = "application/apply-patch+yaml";
    private static final String SUPPORTED_MEDIA_TYPES =
            "application/json, application/yaml, " + ProtobufBody.MEDIA_TYPE;

    private RequestBodyParser() {}

    /**
     * Parses the body as one object, according to its content type. {@link FieldValidation} decides
     * on repeated fields, of which the last wins.
     *
     * @throws ApiException 400 if it is malformed, 415 for an unsupported content type
     */
    public static ObjectNode parseObject(ApiRequest request) {
        List<String> duplicates = new ArrayList<>();
        ObjectNode object = parseObject(request, duplicates);
        FieldValidation.report(duplicates, request);
        return object;
    }

    /**
     * Like {@link #parseObject(ApiRequest)}, but only collects a message for each repeated field.
     */
    public static ObjectNode parseObject(ApiRequest request, List<String> duplicates) {
        return switch (mediaType(request)) {
            case "", "application/json" -> requireObject(parseJson(request, duplicates));
            case "application/yaml", "application/x-yaml", "text/yaml" ->
                    parseYamlObject(request.body(), duplicates);
            case ProtobufBody.MEDIA_TYPE -> ProtobufBody.decode(request.body());
            default -> throw ApiErrors.unsupportedMediaType(SUPPORTED_MEDIA_TYPES);
        };
    }

    /** Parses the body of a patch or an apply, and collects a message for each repeated field. */
    public static JsonNode parsePatch(ApiRequest request, List<String> duplicates) {
        return mediaType(request).endsWith("+yaml")
                ? parseYamlObject(request.body(), duplicates)
                : parseJson(request, duplicates);
    }

    private static JsonNode parseJson(ApiRequest request, List<String> duplicates) {
        try {
            return BoundedParser.parseJson(request.body(), duplicates);
        } catch (IOException e) {
            throw parseError(e);
        }
    }

    /**
     * Parses YAML or JSON text without repeated fields.
     *
     * @throws ApiException 400 unless the text contains exactly one object
     */
    public static ObjectNode parseYamlObject(byte[] text) {
        return parseYamlObject(text, null);
    }

    private static ObjectNode parseYamlObject(byte[] text, @Nullable List<String> duplicates) {
        IOException jsonFailure = null;
        if (text.length > 0 && text[0] == '{') {
            // Try JSON first: most clients send it, and it parses far faster. Flow-style YAML also
            // starts with a brace.
            try {
                return requireObject(BoundedParser.parseJson(text));
            } catch (IOException e) {
                jsonFailure = e;
            }
        }
        try {
            List<JsonNode> documents = BoundedParser.parseYaml(text, duplicates);
            if (documents.size() != 1) {
                throw ApiErrors.badRequest(
                        "the body must be one object, with apiVersion, kind and metadata; found "
                                + documents.size()
                                + " documents");
            }
            return requireObject(documents.getFirst());
        } catch (IOException e) {
            throw parseError(
                    jsonFailure == null || e instanceof JsonProcessingException ? e : jsonFailure);
        }
    }

    /** Returns the content type in lower case, without parameters. */
    public static String mediaType(ApiRequest request) {
        return request.contentType().split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
    }

    /** Returns true if the body is that of a server-side apply. */
    public static boolean isApply(ApiRequest request) {
        return request.method().equals("PATCH") && mediaType(request).equals(APPLY_PATCH);
    }

    private static ApiException parseError(IOException failure) {
        String reason =
                failure instanceof JsonProcessingException e && e.getLocation() != null
                        ? "%s (line %d, column %d)"
                                .formatted(
                                        e.getOriginalMessage(),
                                        e.getLocation().getLineNr(),
                                        e.getLocation().getColumnNr())
                        : failure.getMessage();
        return ApiErrors.badRequest("the body does not parse: " + reason);
    }

    private static ObjectNode requireObject(JsonNode node) {
        if (node instanceof ObjectNode object) {
            return object;
        }
        throw ApiErrors.badRequest(
                "the body must be one object, with apiVersion, kind and metadata");
    }
}

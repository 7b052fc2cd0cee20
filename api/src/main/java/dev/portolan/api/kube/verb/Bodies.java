package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.protobuf.ProtobufBody;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.api.schema.BoundedParser;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * The parser of request bodies in JSON, YAML or Kubernetes protobuf.
 */
public final class Bodies {
    private static final String ACCEPTED =
            "application/json, application/yaml, " + ProtobufBody.MEDIA_TYPE;

    private Bodies() {}

    /**
 * Parses the body as one object, according to its content type.
 * @throws ApiException 400 if it is malformed, 415 for an unsupported content type
 */
    public static ObjectNode object(ApiRequest request) {
        return switch (mediaType(request)) {
            case "", "application/json" -> asObject(json(request));
            case "application/yaml", "application/x-yaml", "text/yaml" ->
                    yamlObject(request.body());
            case ProtobufBody.MEDIA_TYPE -> ProtobufBody.read(request.body());
            default -> throw Failures.unsupportedMediaType(ACCEPTED);
        };
    }

    /**
 * Parses the body as JSON regardless of its content type, as patches require.
 */
    public static JsonNode json(ApiRequest request) {
        try {
            return BoundedParser.json(request.body());
        } catch (IOException e) {
            throw unparsable(e);
        }
    }

    /**
 * Parses YAML or JSON text.
 * @throws ApiException 400 unless the text contains exactly one object
 */
    public static ObjectNode yamlObject(byte[] text) {
        IOException asJson = null;
        if (text.length > 0 && text[0] == '{') {
            // Try JSON first: most clients send it, and it parses far faster. Flow-style YAML also
            // starts with a brace.
            try {
                return asObject(BoundedParser.json(text));
            } catch (IOException e) {
                asJson = e;
            }
        }
        try {
            List<JsonNode> documents = BoundedParser.yaml(text);
            if (documents.size() != 1) {
                throw Failures.badRequest(
                        "the body must be one object, with apiVersion, kind and metadata; found "
                                + documents.size()
                                + " documents");
            }
            return asObject(documents.getFirst());
        } catch (IOException e) {
            throw unparsable(asJson == null || e instanceof JsonProcessingException ? e : asJson);
        }
    }

    /**
 * Returns the content type in lower case, without parameters.
 */
    static String mediaType(ApiRequest request) {
        return request.contentType().split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
    }

    private static ApiException unparsable(IOException failure) {
        String reason =
                failure instanceof JsonProcessingException e && e.getLocation() != null
                        ? "%s (line %d, column %d)"
                                .formatted(
                                        e.getOriginalMessage(),
                                        e.getLocation().getLineNr(),
                                        e.getLocation().getColumnNr())
                        : failure.getMessage();
        return Failures.badRequest("the body does not parse: " + reason);
    }

    private static ObjectNode asObject(JsonNode node) {
        if (node instanceof ObjectNode object) {
            return object;
        }
        throw Failures.badRequest(
                "the body must be one object, with apiVersion, kind and metadata");
    }
}

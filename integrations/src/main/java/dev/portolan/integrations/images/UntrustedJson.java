package dev.portolan.integrations.images;

import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.model.resource.RenewingJsonFactory;

import java.io.IOException;
import java.util.Base64;

/** Parses what anyone who may push to a registry can write, into a tree of bounded size. */
final class UntrustedJson {
    private static final ObjectMapper MAPPER =
            new ObjectMapper(
                    new RenewingJsonFactory(
                            new JsonFactoryBuilder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxTokenCount(100_000)
                                                    .build())));

    private UntrustedJson() {}

    /** Returns a missing node for malformed JSON, which then proves nothing. */
    static JsonNode parse(byte[] json) {
        try {
            return MAPPER.readTree(json);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    /** Returns no bytes for malformed base64. */
    static byte[] base64(JsonNode text) {
        try {
            return Base64.getDecoder().decode(text.asText());
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }
}

package dev.portolan.api.schema;

import java.util.Map;
import java.util.Optional;

/**
 * The OpenAPI v3 documents of a registry, one for each group and version, rendered once.
 *
 * @see <a href="https://kubernetes.io/docs/concepts/overview/kubernetes-api/#openapi-v3">OpenAPI
 *     v3</a>
 */
public final class OpenApiDocuments {
    private final byte[] index;
    private final Map<String, RenderedDocument> documents;

    private OpenApiDocuments(byte[] index, Map<String, RenderedDocument> documents) {
        this.index = index;
        this.documents = documents;
    }

    /**
     * The serialized OpenAPI document of one group version.
     *
     * @param json UTF-8 bytes, which callers must not modify
     * @param hash the SHA-256 of the bytes, in hexadecimal
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record RenderedDocument(byte[] json, String hash) {}

    /** Renders all documents, which takes a few hundred milliseconds. */
    public static OpenApiDocuments of(KindRegistry registry) {
        Map<String, RenderedDocument> documents = OpenApiRenderer.renderAll(registry);
        return new OpenApiDocuments(OpenApiRenderer.renderIndex(documents), documents);
    }

    /** Returns the body of {@code /openapi/v3} as UTF-8 JSON. Callers must not modify it. */
    public byte[] index() {
        return index;
    }

    /**
     * Returns the document of a group version.
     *
     * @param path a path such as {@code api/v1} or {@code apis/apps/v1}
     */
    public Optional<RenderedDocument> document(String path) {
        return Optional.ofNullable(documents.get(path));
    }
}

package dev.portolan.api.kube.table;

import dev.portolan.api.kube.protocol.Accept;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.ApiRequest;

/**
 * The representation that a client requests in its {@code Accept} header: full objects, a Table, or PartialObjectMetadata.
 */
public enum Form {
    OBJECT,
    TABLE,
    METADATA;

    /**
 * Returns the first supported format that the request accepts.
 * @throws ApiException 406 if there is none
 */
    public static Form of(ApiRequest request) {
        return switch (Accept.parse(request.accept())
                .json("Table", "PartialObjectMetadata", "PartialObjectMetadataList")
                .parameter("as")) {
            case "Table" -> TABLE;
            case "" -> OBJECT;
            default -> METADATA;
        };
    }
}

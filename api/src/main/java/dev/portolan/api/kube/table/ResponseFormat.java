package dev.portolan.api.kube.table;

import dev.portolan.api.protocol.AcceptHeader;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;

/**
 * The representation that a client requests in its {@code Accept} header: full objects, a Table, or
 * PartialObjectMetadata.
 */
public enum ResponseFormat {
    OBJECT,
    TABLE,
    METADATA;

    /**
     * Returns the first supported format that the request accepts.
     *
     * @throws ApiException 406 if there is none
     */
    public static ResponseFormat negotiate(ApiRequest request) {
        return switch (AcceptHeader.parse(request.accept())
                .negotiateJson("Table", "PartialObjectMetadata", "PartialObjectMetadataList")
                .parameter("as")) {
            case "Table" -> TABLE;
            case "" -> OBJECT;
            default -> METADATA;
        };
    }
}

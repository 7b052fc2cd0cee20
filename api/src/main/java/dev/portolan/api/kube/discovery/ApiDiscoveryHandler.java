package dev.portolan.api.kube.discovery;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.AcceptHeader;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.OpenApiDocuments;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The handler for API discovery, OpenAPI and {@code /version}. Each document is rendered once and
 * cached until the served kinds change. Thread-safe.
 */
public final class ApiDiscoveryHandler {
    private static final String OPENAPI_V3 = "/openapi/v3/";

    /**
     * Clients ask for this type with an {@code @} before {@code v1.0}, but reject it in a response.
     */
    private static final String OPENAPI_V2_TYPE =
            "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

    private static final List<String> AGGREGATED_VERSIONS = List.of("v2", "v2beta1");

    private final KindCatalog catalog;
    private final ApiResponse.Buffered version;
    private volatile Documents documents;

    /** The documents of one registry, each rendered on first use. */
    private record Documents(
            KindRegistry kinds,
            Map<String, ApiResponse.Buffered> responses,
            OpenApiDocuments openApi) {
        Documents(KindRegistry kinds, OpenApiDocuments openApi) {
            this(kinds, new ConcurrentHashMap<>(), openApi);
        }

        ApiResponse.Buffered response(String key, String contentType, Supplier<ObjectNode> body) {
            return responses.computeIfAbsent(
                    key,
                    _ -> ApiResponse.bytes(200, contentType, ResponseJson.toBytes(body.get())));
        }
    }

    public ApiDiscoveryHandler(KindCatalog catalog, String kubernetesVersion) {
        this.catalog = catalog;
        this.version = ApiResponse.json(200, VersionDocument.of(kubernetesVersion));
        this.documents = new Documents(catalog.fixed(), OpenApiDocuments.of(catalog.fixed()));
    }

    public ApiResponse.Buffered version() {
        return version;
    }

    /** Serves {@code /api} or {@code /apis}, as aggregated discovery if the client accepts that. */
    public ApiResponse.Buffered root(boolean core, ApiRequest request) {
        Documents cached = core ? documents : latest();
        KindRegistry kinds = cached.kinds();
        String path = core ? "/api" : "/apis";
        AcceptHeader.MediaType mediaType =
                AcceptHeader.parse(request.accept()).negotiateJson("APIGroupDiscoveryList");
        String discoveryVersion = mediaType.parameter("v");
        if (mediaType.parameter("g").equals("apidiscovery.k8s.io")
                && AGGREGATED_VERSIONS.contains(discoveryVersion)) {
            String contentType =
                    "application/json;g=apidiscovery.k8s.io;v=%s;as=APIGroupDiscoveryList"
                            .formatted(discoveryVersion);
            return cached.response(
                    path + discoveryVersion,
                    contentType,
                    () -> AggregatedDiscovery.document(kinds, core, discoveryVersion));
        }
        return cached.response(
                path,
                ApiResponse.JSON,
                () -> core ? LegacyDiscovery.coreVersions(kinds) : LegacyDiscovery.groups(kinds));
    }

    /** Serves {@code /apis/GROUP}. */
    public ApiResponse.Buffered group(String group) {
        Documents cached = documentsOf(group);
        KindRegistry kinds = cached.kinds();
        if (group.isEmpty() || !kinds.groups().contains(group)) {
            throw ApiErrors.pathNotFound();
        }
        return cached.response(
                "/apis/" + group, ApiResponse.JSON, () -> LegacyDiscovery.group(kinds, group));
    }

    /** Serves {@code /apis/GROUP/VERSION} or {@code /api/v1}. */
    public ApiResponse.Buffered resources(String group, String groupVersion) {
        Documents cached = documentsOf(group);
        KindRegistry kinds = cached.kinds();
        if (!kinds.versions(group).contains(groupVersion)) {
            throw ApiErrors.pathNotFound();
        }
        return cached.response(
                "/" + group + "/" + groupVersion,
                ApiResponse.JSON,
                () -> LegacyDiscovery.resources(kinds, group, groupVersion));
    }

    /**
     * Serves {@code /openapi/v2}, {@code /openapi/v3} and the documents under the latter.
     *
     * @throws ApiException 404 for an unknown document
     */
    public ApiResponse.Buffered openApi(ApiRequest request) {
        String path = request.path();
        if (path.equals("/openapi/v2")) {
            return openApiV2(request.accept().contains("proto-openapi"));
        }
        if (path.equals("/openapi/v3") || path.equals(OPENAPI_V3)) {
            return ApiResponse.bytes(200, ApiResponse.JSON, latest().openApi().index());
        }
        if (!path.startsWith(OPENAPI_V3)) {
            throw ApiErrors.pathNotFound();
        }
        OpenApiDocuments.RenderedDocument document =
                latest().openApi()
                        .document(path.substring(OPENAPI_V3.length()))
                        .orElseThrow(ApiErrors::pathNotFound);
        ApiResponse.Buffered response =
                ApiResponse.bytes(200, ApiResponse.JSON, document.json())
                        .withHeader(new ApiResponse.Header("ETag", "\"" + document.hash() + "\""));
        return request.parameter("hash").filter(document.hash()::equals).isPresent()
                ? response.withHeader(new ApiResponse.Header("Cache-Control", "public, immutable"))
                : response;
    }

    private ApiResponse.Buffered openApiV2(boolean asProtobuf) {
        Documents cached = latest();
        return cached.responses()
                .computeIfAbsent(
                        "/openapi/v2?protobuf=" + asProtobuf,
                        _ -> {
                            ObjectNode document = OpenApiV2.of(cached.openApi());
                            return asProtobuf
                                    ? ApiResponse.bytes(
                                            200, OPENAPI_V2_TYPE, GnosticEncoder.encode(document))
                                    : ApiResponse.json(200, document);
                        });
    }

    private Documents documentsOf(String group) {
        return catalog.fixed().reservesGroup(group) ? documents : latest();
    }

    @SuppressWarnings("ReferenceEquality") // The catalog returns one registry until a change.
    private Documents latest() {
        KindRegistry kinds = catalog.latest();
        Documents cached = documents;
        if (cached.kinds() != kinds) {
            cached = new Documents(kinds, cached.openApi().updatedTo(kinds));
            documents = cached;
        }
        return cached;
    }
}

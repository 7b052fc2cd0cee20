package dev.portolan.api.kube.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.query.ListPage;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.api.schema.column.PrinterColumn;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/**
 * A renderer of objects of one kind in the format that a request negotiated.
 *
 * @param includeObject the part of the object to embed in each table row
 * @param now the reference time for age columns
 */
@RecordBuilder
public record ObjectRenderer(
        ServedKind kind, ResponseFormat format, IncludeObject includeObject, Instant now)
        implements ObjectRendererBuilder.With {
    private static final String META_API_VERSION = "meta.k8s.io/v1";

    /** The values of the {@code includeObject} parameter of a Table request. */
    public enum IncludeObject {
        NONE,
        METADATA,
        OBJECT
    }

    /**
     * Creates the renderer for a request.
     *
     * @throws ApiException 406 if the client accepts no supported format
     */
    public static ObjectRenderer of(ServedKind kind, ApiRequest request, Instant now) {
        IncludeObject includeObject =
                switch (request.parameter("includeObject").orElse("")) {
                    case "None" -> IncludeObject.NONE;
                    case "Object" -> IncludeObject.OBJECT;
                    default -> IncludeObject.METADATA;
                };
        return new ObjectRenderer(kind, ResponseFormat.negotiate(request), includeObject, now);
    }

    public ObjectNode render(StoredObject object) {
        return renderAt(object, object.revision(), true);
    }

    /** Like {@link #renderAt}, but returns JSON that may be shared, and must not be modified. */
    public byte[] encodeAt(StoredObject object, Revision revision, boolean withColumns) {
        Supplier<byte[]> encode =
                () -> ResponseJson.toBytes(renderAt(object, revision, withColumns));
        return format == ResponseFormat.OBJECT
                ? ServedJsonCache.get(kind, object.content(), revision, encode)
                : encode.get();
    }

    /**
     * Renders an object for a watch event.
     *
     * @param revision the revision of the event
     * @param withColumns true to include a table's column definitions, which only the first event
     *     of a watch needs
     */
    public ObjectNode renderAt(StoredObject object, Revision revision, boolean withColumns) {
        ObjectNode fullObject = renderFullObject(object, revision);
        return switch (format) {
            case OBJECT -> fullObject;
            case METADATA -> metadataOf(fullObject);
            case TABLE -> {
                ObjectNode table = ResponseJson.newTypedObject(META_API_VERSION, "Table");
                ((ObjectNode) table.get("metadata")).put("resourceVersion", revision.toString());
                table.set("columnDefinitions", withColumns ? columns() : table.arrayNode());
                table.putArray("rows").add(row(fullObject));
                yield table;
            }
        };
    }

    /** Renders one page of a list. A large page becomes a chunked response. */
    public ApiResponse renderList(ListPage page, List<String> warnings) {
        ObjectNode list =
                switch (format) {
                    case OBJECT ->
                            ResponseJson.newTypedObject(kind.apiVersion(), kind.names().listKind());
                    case METADATA ->
                            ResponseJson.newTypedObject(
                                    META_API_VERSION, "PartialObjectMetadataList");
                    case TABLE -> ResponseJson.newTypedObject(META_API_VERSION, "Table");
                };
        ObjectNode metadata = (ObjectNode) list.get("metadata");
        metadata.put("resourceVersion", page.revision().toString());
        page.next().ifPresent(next -> metadata.put("continue", next.toString()));
        page.remaining().ifPresent(count -> metadata.put("remainingItemCount", count));
        if (format == ResponseFormat.TABLE) {
            list.set("columnDefinitions", columns());
        }
        list.putArray(format == ResponseFormat.TABLE ? "rows" : "items");
        var chunks =
                new ListEncoder(
                        list,
                        VersionConversion.throughWebhook(kind, page.items()),
                        this::encodeItem);
        return ApiResponse.json(chunks, chunks.isSingleChunk(), warnings);
    }

    private byte[] encodeItem(StoredObject object) {
        return format == ResponseFormat.TABLE
                ? ResponseJson.toBytes(row(renderFullObject(object, object.revision())))
                : encodeAt(object, object.revision(), false);
    }

    private ObjectNode renderFullObject(StoredObject object, Revision revision) {
        KindConversion conversion = KindConversion.of(kind);
        Document served =
                conversion.toRequested(
                        KindDefaults.served(
                                conversion.stored(),
                                VersionConversion.served(kind, object).content()));
        ObjectNode fullObject = ResponseJson.renderAt(served, revision);
        // The object may be stored in another API version than the requested one.
        return fullObject.put("kind", kind.kind()).put("apiVersion", kind.apiVersion());
    }

    private ArrayNode columns() {
        ArrayNode columns = ResponseJson.newObject().arrayNode();
        for (PrinterColumn column : kind.columns()) {
            columns.addObject()
                    .put("name", column.name())
                    .put("type", column.type())
                    .put("format", column.format())
                    .put("description", column.description())
                    .put("priority", column.priority());
        }
        return columns;
    }

    private ObjectNode row(ObjectNode fullObject) {
        ObjectNode row = ResponseJson.newObject();
        ArrayNode cells = row.putArray("cells");
        KindConversion conversion = KindConversion.of(kind);
        // Columns read the fields of the stored version.
        ObjectNode source =
                conversion.converts() ? conversion.toStored(fullObject.deepCopy()) : fullObject;
        List<JsonNode> values = kind.cells(Document.wrap(source), now);
        values.forEach(cells::add);
        switch (includeObject) {
            case NONE -> row.putNull("object");
            case METADATA -> row.set("object", metadataOf(fullObject));
            case OBJECT -> row.set("object", fullObject);
        }
        return row;
    }

    private static ObjectNode metadataOf(ObjectNode fullObject) {
        ObjectNode partial = ResponseJson.newTypedObject(META_API_VERSION, "PartialObjectMetadata");
        partial.set("metadata", fullObject.get("metadata"));
        return partial;
    }
}

package dev.portolan.api.kube.watch;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.kube.table.ResponseFormat;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;

/**
 * The JSON encoder for the events of one watch, in the format that the client negotiated. Not
 * thread-safe.
 */
final class WatchEncoder {
    private static final String INITIAL_EVENTS_END = "k8s.io/initial-events-end";

    private final ObjectRenderer renderer;
    private final InstantSource clock;
    private boolean columnsSent;

    WatchEncoder(ObjectRenderer renderer, InstantSource clock) {
        this.clock = clock;
        this.renderer = renderer;
    }

    byte[] event(String type, StoredObject object, Revision revision) {
        // Ages count from the event, and not from the start of the watch.
        ObjectRenderer current =
                renderer.format() == ResponseFormat.TABLE
                        ? renderer.withNow(clock.instant())
                        : renderer;
        byte[] body = current.encodeAt(object, revision, !columnsSent);
        columnsSent = true;
        return event(type, body);
    }

    /**
     * Encodes a BOOKMARK event.
     *
     * @param endsInitialEvents true to mark the end of the initial events of a streaming list
     */
    byte[] bookmark(Revision revision, boolean endsInitialEvents) {
        ServedKind kind = renderer.kind();
        ObjectNode body =
                renderer.format() == ResponseFormat.OBJECT
                        ? ResponseJson.newTypedObject(kind.apiVersion(), kind.kind())
                        : ResponseJson.newTypedObject(
                                "meta.k8s.io/v1",
                                renderer.format() == ResponseFormat.TABLE
                                        ? "Table"
                                        : "PartialObjectMetadata");
        ObjectNode metadata = (ObjectNode) body.get("metadata");
        metadata.put("resourceVersion", revision.toString());
        metadata.putNull("creationTimestamp");
        if (endsInitialEvents) {
            metadata.putObject("annotations").put(INITIAL_EVENTS_END, "true");
        }
        return event("BOOKMARK", ResponseJson.toBytes(body));
    }

    byte[] error(FailureStatus failure) {
        return event("ERROR", ResponseJson.toBytes(failure.toJson()));
    }

    private static byte[] event(String type, byte[] object) {
        byte[] head = ("{\"type\":\"" + type + "\",\"object\":").getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(head.length + object.length + 1)
                .put(head)
                .put(object)
                .put((byte) '}')
                .array();
    }
}

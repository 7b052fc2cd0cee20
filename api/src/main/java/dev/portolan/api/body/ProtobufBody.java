package dev.portolan.api.body;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;

import java.io.IOException;
import java.time.DateTimeException;
import java.util.Arrays;

/**
 * The decoder of {@value #MEDIA_TYPE} bodies: a four-byte magic number, then a {@code
 * runtime.Unknown} envelope with the kind and the encoded object.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/using-api/api-concepts/#protobuf-encoding">Kubernetes
 *     protobuf encoding</a>
 */
public final class ProtobufBody {
    public static final String MEDIA_TYPE = "application/vnd.kubernetes.protobuf";
    private static final byte[] MAGIC = {'k', '8', 's', 0};

    private ProtobufBody() {}

    /**
     * Returns the object in a body as JSON.
     *
     * @throws ApiException 400 if the body is malformed, or its kind has no protobuf descriptor
     */
    public static ObjectNode decode(byte[] body) {
        if (body.length < MAGIC.length
                || !Arrays.equals(MAGIC, 0, MAGIC.length, body, 0, MAGIC.length)) {
            throw ApiErrors.badRequest(
                    "the body is not Kubernetes protobuf: it must start with the magic number k8s");
        }
        try {
            Message envelope =
                    BoundedProtobufParser.parse(
                            ProtobufKinds.ENVELOPE,
                            ByteString.copyFrom(body, MAGIC.length, body.length - MAGIC.length));
            Message type = (Message) ProtobufToJson.field(envelope, "typeMeta");
            String apiVersion = (String) ProtobufToJson.field(type, "apiVersion");
            String kind = (String) ProtobufToJson.field(type, "kind");
            Descriptor descriptor =
                    ProtobufKinds.find(apiVersion, kind)
                            .orElseThrow(() ->
                                    ApiErrors.badRequest(
                                            "no kind \"%s\" of version \"%s\" is known in protobuf"
                                                    .formatted(kind, apiVersion)));
            var raw = (ByteString) ProtobufToJson.field(envelope, "raw");
            ObjectNode object =
                    ProtobufToJson.toObject(BoundedProtobufParser.parse(descriptor, raw));
            return object.put("apiVersion", apiVersion).put("kind", kind);
        } catch (IOException | DateTimeException | ArithmeticException e) {
            throw ApiErrors.badRequest("the body does not parse: " + e.getMessage());
        }
    }
}

package dev.portolan.api.differential;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.body.ProtobufBody;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends Portolan the protobuf that kube-apiserver has encoded, as a Go client would. */
record ProtobufComparison(ApiTarget reference, ApiTarget portolan) {
    private static final Map<String, String> SENDS_PROTOBUF =
            Map.of("Content-Type", ProtobufBody.MEDIA_TYPE);
    private static final int MAGIC_BYTES = 4;

    /**
     * Creates Kubernetes' result of a dry run in both encodings, and returns how the answers
     * differ.
     */
    List<String> create(Probe create, ApiTarget.Response json) {
        ApiTarget.Response encoded =
                reference.send(
                        "POST",
                        create.path(),
                        Map.of(
                                "Accept",
                                ProtobufBody.MEDIA_TYPE,
                                "Content-Type",
                                create.contentType()),
                        create.body());
        if (encoded.code() != 201) {
            return List.of(); // A custom kind.
        }
        return ResponseComparison.differences(
                portolan.send("POST", create.path(), json.text()),
                portolan.send("POST", create.path(), SENDS_PROTOBUF, encoded.text()));
    }

    /**
     * Stores Kubernetes' object as JSON, and writes it back unchanged in protobuf. Returns empty if
     * the object cannot be copied so.
     */
    Optional<List<String>> writeBack(String path) throws InvalidProtocolBufferException {
        ApiTarget.Response encoded =
                reference.send("GET", path, Map.of("Accept", ProtobufBody.MEDIA_TYPE), "");
        if (encoded.code() != 200) {
            return Optional.empty();
        }
        ObjectNode object = reference.get(path).json().mutableCopy();
        object.withObject("/metadata").remove(List.of("uid", "resourceVersion", "managedFields"));
        var _ = portolan.send("DELETE", path, "");
        ApiTarget.Response stored =
                portolan.send("POST", path.substring(0, path.lastIndexOf('/')), object.toString());
        if (stored.code() != 201) {
            return Optional.empty(); // A Job's selector has the other server's UID.
        }
        ApiTarget.Response written =
                portolan.send("PUT", path, SENDS_PROTOBUF, withoutIdentity(encoded.text()));
        return Optional.of(
                ResponseComparison.differences(
                        new ApiTarget.Response(200, written.warnings(), stored.text()), written));
    }

    /** Returns how the two servers' status codes differ for a body. */
    List<String> refuse(String collection, String body) {
        int expected = reference.send("POST", collection, SENDS_PROTOBUF, body).code();
        ApiTarget.Response actual = portolan.send("POST", collection, SENDS_PROTOBUF, body);
        return actual.code() == expected
                ? List.of()
                : List.of(collection + ": " + expected + " in Kubernetes, " + actual.text());
    }

    /**
     * Removes {@code uid} (5), {@code resourceVersion} (6) and {@code managedFields} (17) from the
     * metadata (1) of the envelope's object (2).
     */
    private static String withoutIdentity(String body) throws InvalidProtocolBufferException {
        ByteString bytes = ByteString.copyFrom(body, StandardCharsets.ISO_8859_1);
        UnknownFieldSet envelope = UnknownFieldSet.parseFrom(bytes.substring(MAGIC_BYTES));
        UnknownFieldSet object = child(envelope, 2);
        UnknownFieldSet metadata =
                child(object, 1).toBuilder().clearField(5).clearField(6).clearField(17).build();
        return bytes.substring(0, MAGIC_BYTES)
                .concat(with(envelope, 2, with(object, 1, metadata)).toByteString())
                .toString(StandardCharsets.ISO_8859_1);
    }

    private static UnknownFieldSet child(UnknownFieldSet parent, int number)
            throws InvalidProtocolBufferException {
        return UnknownFieldSet.parseFrom(
                parent.getField(number).getLengthDelimitedList().getFirst());
    }

    private static UnknownFieldSet with(UnknownFieldSet parent, int number, UnknownFieldSet child) {
        return parent.toBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(child.toByteString())
                                .build())
                .build();
    }
}

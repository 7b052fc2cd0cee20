package dev.portolan.chaos.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import dev.portolan.api.body.ProtobufBody;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Turns a fuzzer's choices into requests about the object {@code a} of one kind. */
final class RequestGenerator {
    static final String JSON = "application/json";
    static final String TABLE = JSON + ";as=Table;v=v1;g=meta.k8s.io";
    private static final UserIdentity CALLER = UserIdentity.administrator("fuzzer");
    private static final List<String> PARAMETERS =
            List.of(
                    "labelSelector",
                    "fieldSelector",
                    "limit",
                    "continue",
                    "dryRun",
                    "fieldManager",
                    "force",
                    "fieldValidation",
                    "propagationPolicy",
                    "resourceVersionMatch",
                    "watch",
                    "timeoutSeconds",
                    "sendInitialEvents");

    private final FuzzChoices choices;
    private final ObjectMutator mutator;
    private final ServedKind kind;
    private final ObjectNode sample;

    RequestGenerator(FuzzChoices choices, ServedKind kind, ObjectNode sample) {
        this.choices = choices;
        this.mutator = new ObjectMutator(choices);
        this.kind = kind;
        this.sample = sample;
    }

    /** Returns a well-formed request on the kind's collection. */
    static ApiRequest wellFormed(ServedKind kind, String method, String accept, byte[] body) {
        return new ApiRequest(method, collection(kind), Map.of(), accept, JSON, "", body, CALLER);
    }

    ApiRequest next() {
        String object =
                choices.pick(List.of("/a", "/a", "/a", "/a", "/a", "/a/status", "/a/scale"));
        return switch (choices.nextInt(11)) {
            case 0 -> request("GET", choices.oneIn(4) ? object : "", JSON, new byte[0]);
            case 1 -> request("POST", "", JSON, body("b"));
            case 2 -> request("PUT", object, JSON, body("a"));
            case 3 -> request("PATCH", object, "application/merge-patch+json", body("a"));
            case 4 -> request("PATCH", object, "application/strategic-merge-patch+json", body("a"));
            case 5 -> request("PATCH", object, "application/apply-patch+yaml", body("a"));
            case 6 -> request("PATCH", object, "application/json-patch+json", jsonPatch());
            case 7 ->
                    request(
                            "DELETE",
                            choices.oneIn(2) ? object : "",
                            JSON,
                            choices.oneIn(2)
                                    ? ResponseJson.toBytes(mutator.anyValue())
                                    : new byte[0]);
            case 8 -> request("POST", "", "application/yaml", yaml());
            case 9 -> request("POST", "", ProtobufBody.MEDIA_TYPE, protobuf());
            default ->
                    request(
                            "PATCH",
                            "/" + choices.text(),
                            "application/apply-patch+yaml",
                            body(""));
        };
    }

    private ApiRequest request(String method, String suffix, String contentType, byte[] body) {
        Map<String, List<String>> query = new HashMap<>(Map.of("fieldManager", List.of("a")));
        while (choices.oneIn(method.equals("GET") ? 2 : 5)) {
            query.put(choices.pick(PARAMETERS), List.of(choices.text()));
        }
        while (body.length > 0 && choices.oneIn(13)) {
            body[choices.nextInt(body.length)] = (byte) choices.nextInt(256);
        }
        String accept = choices.oneIn(19) ? choices.text() : choices.pick(List.of(JSON, TABLE));
        return new ApiRequest(
                method, collection(kind) + suffix, query, accept, contentType, "", body, CALLER);
    }

    private static String collection(ServedKind kind) {
        return (kind.group().isEmpty() ? "/api/" : "/apis/")
                + kind.apiVersion()
                + (kind.namespaced() ? "/namespaces/default/" : "/")
                + kind.plural();
    }

    private byte[] body(String name) {
        ObjectNode object = sample.deepCopy();
        object.putObject("metadata").put("name", name);
        for (int changes = choices.nextInt(5); changes > 0; changes--) {
            mutator.mutate(kind.schema(), object);
        }
        return ResponseJson.toBytes(object);
    }

    private byte[] yaml() {
        String prefix =
                choices.pick(
                        List.of(
                                "",
                                "&a ",
                                "*",
                                "!!int ",
                                "!!float ",
                                "!!binary ",
                                "0x",
                                "0",
                                ".inf",
                                "|\n ",
                                "\"\\U",
                                "\n- ",
                                "\n? ",
                                "\n---\n"));
        return ("metadata: {name: b}\nspec: " + prefix + choices.text())
                .getBytes(StandardCharsets.UTF_8);
    }

    private byte[] jsonPatch() {
        ArrayNode patch = sample.arrayNode();
        do {
            patch.addObject()
                    .put(
                            "op",
                            choices.pick(
                                    List.of("add", "remove", "replace", "move", "copy", "test")))
                    .put("path", mutator.pointer(sample))
                    .put("from", mutator.pointer(sample))
                    .set("value", mutator.anyValue());
        } while (choices.oneIn(2));
        return ResponseJson.toBytes(patch);
    }

    private byte[] protobuf() {
        ByteString type =
                field(1, ByteString.copyFromUtf8(kind.apiVersion()))
                        .concat(field(2, ByteString.copyFromUtf8(kind.kind())));
        ByteString object = field(1, field(1, ByteString.copyFromUtf8("b"))).concat(message());
        return ByteString.copyFromUtf8("k8s\0")
                .concat(field(1, type))
                .concat(field(2, object))
                .toByteArray();
    }

    private ByteString message() {
        int number = 1 + choices.nextInt(choices.oneIn(2) ? 20 : 3);
        return switch (choices.nextInt(5)) {
            case 0 -> ByteString.copyFrom(choices.bytes(8));
            case 1 ->
                    field(
                            number,
                            UnknownFieldSet.Field.newBuilder()
                                    .addVarint(1L << choices.nextInt(64)));
            case 2 -> message().concat(message());
            default -> field(number, message());
        };
    }

    private static ByteString field(int number, ByteString content) {
        return field(number, UnknownFieldSet.Field.newBuilder().addLengthDelimited(content));
    }

    private static ByteString field(int number, UnknownFieldSet.Field.Builder value) {
        return UnknownFieldSet.newBuilder().addField(number, value.build()).build().toByteString();
    }
}

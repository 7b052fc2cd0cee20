package dev.portolan.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import dev.portolan.model.resource.Json;

import java.io.IOException;

/** The standard JSON form of a gRPC message, for commands whose result is one such message. */
final class ProtoJson {
    private ProtoJson() {}

    static JsonNode of(Message message) throws IOException {
        return Json.mapper()
                .readTree(JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(message));
    }
}

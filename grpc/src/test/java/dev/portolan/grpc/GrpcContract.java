package dev.portolan.grpc;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;

import dev.portolan.grpc.backup.v1.CreateBackupRequest;
import dev.portolan.grpc.nodes.v1.ListNodesRequest;
import dev.portolan.grpc.placement.v1.PlaceRequest;
import dev.portolan.grpc.plugin.v1.EvaluateRequest;
import dev.portolan.grpc.replica.v1.FollowRequest;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Renders the wire contract of the gRPC APIs as text, with one line per field, enum value and
 * method. Removing or changing a line breaks existing clients.
 */
final class GrpcContract {
    private static final List<FileDescriptor> FILES =
            List.of(
                    PlaceRequest.getDescriptor().getFile(),
                    FollowRequest.getDescriptor().getFile(),
                    ListNodesRequest.getDescriptor().getFile(),
                    CreateBackupRequest.getDescriptor().getFile(),
                    EvaluateRequest.getDescriptor().getFile());

    private GrpcContract() {}

    static Set<String> lines() {
        Set<String> lines = new TreeSet<>();
        for (FileDescriptor file : FILES) {
            file.getServices().forEach(service -> addTo(lines, service));
            file.getMessageTypes().forEach(message -> addTo(lines, message));
            file.getEnumTypes().forEach(type -> addTo(lines, type));
        }
        return lines;
    }

    private static void addTo(Set<String> lines, ServiceDescriptor service) {
        for (MethodDescriptor method : service.getMethods()) {
            lines.add(
                    "%s(%s%s) returns (%s%s)"
                            .formatted(
                                    method.getFullName(),
                                    method.isClientStreaming() ? "stream " : "",
                                    method.getInputType().getName(),
                                    method.isServerStreaming() ? "stream " : "",
                                    method.getOutputType().getName()));
        }
    }

    private static void addTo(Set<String> lines, Descriptor message) {
        for (FieldDescriptor field : message.getFields()) {
            FieldDescriptorProto proto = field.toProto();
            String type =
                    Stream.of(proto.getTypeName(), proto.getType().name())
                            .filter(name -> !name.isEmpty())
                            .findFirst()
                            .orElseThrow();
            lines.add(
                    "%s = %d %s%s%s"
                            .formatted(
                                    field.getFullName(),
                                    field.getNumber(),
                                    field.isRepeated()
                                            ? "repeated "
                                            : proto.getProto3Optional() ? "optional " : "",
                                    type,
                                    field.getRealContainingOneof() == null
                                            ? ""
                                            : " oneof "
                                                    + field.getRealContainingOneof().getName()));
        }
        message.getNestedTypes().forEach(nested -> addTo(lines, nested));
        message.getEnumTypes().forEach(type -> addTo(lines, type));
    }

    private static void addTo(Set<String> lines, EnumDescriptor type) {
        type.getValues()
                .forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
    }
}

package dev.portolan.api.body;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;

import io.kubernetes.client.proto.Meta;
import io.kubernetes.client.proto.Runtime;
import io.kubernetes.client.proto.V1;
import io.kubernetes.client.proto.V1Admissionregistration;
import io.kubernetes.client.proto.V1Apiextensions;
import io.kubernetes.client.proto.V1Apps;
import io.kubernetes.client.proto.V1Authentication;
import io.kubernetes.client.proto.V1Authorization;
import io.kubernetes.client.proto.V1Autoscaling;
import io.kubernetes.client.proto.V1Batch;
import io.kubernetes.client.proto.V1Coordination;
import io.kubernetes.client.proto.V1Discovery;
import io.kubernetes.client.proto.V1Events;
import io.kubernetes.client.proto.V1Networking;
import io.kubernetes.client.proto.V1Node;
import io.kubernetes.client.proto.V1Policy;
import io.kubernetes.client.proto.V1Rbac;
import io.kubernetes.client.proto.V1Resource;
import io.kubernetes.client.proto.V1Scheduling;
import io.kubernetes.client.proto.V1Storage;
import io.kubernetes.client.proto.V2Autoscaling;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPOutputStream;

/**
 * The generator of the descriptor set that {@link ProtobufKinds} loads. The descriptors come from
 * the Kubernetes Java client.
 */
final class ProtobufDescriptors {
    private static final List<FileDescriptor> INCLUDED_FILES =
            List.of(
                    Runtime.getDescriptor(),
                    Meta.getDescriptor(),
                    V1.getDescriptor(),
                    V1Admissionregistration.getDescriptor(),
                    V1Apiextensions.getDescriptor(),
                    V1Apps.getDescriptor(),
                    V1Node.getDescriptor(),
                    V1Authentication.getDescriptor(),
                    V1Authorization.getDescriptor(),
                    V1Autoscaling.getDescriptor(),
                    V2Autoscaling.getDescriptor(),
                    V1Batch.getDescriptor(),
                    V1Resource.getDescriptor(),
                    V1Coordination.getDescriptor(),
                    V1Discovery.getDescriptor(),
                    V1Events.getDescriptor(),
                    V1Networking.getDescriptor(),
                    V1Policy.getDescriptor(),
                    V1Rbac.getDescriptor(),
                    V1Scheduling.getDescriptor(),
                    V1Storage.getDescriptor());

    private ProtobufDescriptors() {}

    /** Writes the gzipped descriptor set to the path in the first argument. */
    public static void main(String[] args) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(args[0])))) {
            generate().writeTo(out);
        }
    }

    /** Returns the included files, each after the files that it imports. */
    static FileDescriptorSet generate() {
        Set<FileDescriptor> ordered = new LinkedHashSet<>();
        INCLUDED_FILES.forEach(file -> addWithDependencies(file, ordered));
        FileDescriptorSet.Builder set = FileDescriptorSet.newBuilder();
        ordered.forEach(file -> set.addFile(file.toProto()));
        return set.addFile(aggregator()).build();
    }

    /** Describes APIService, which the client lacks. */
    private static FileDescriptorProto aggregator() {
        String meta = "." + ProtobufKinds.META_PACKAGE;
        return FileDescriptorProto.newBuilder()
                .setName("apiregistration.proto")
                .setPackage(ProtobufKinds.AGGREGATOR_PACKAGE.replaceFirst("\\.$", ""))
                .addDependency(Meta.getDescriptor().getName())
                .addMessageType(
                        message(
                                "APIService",
                                "1 metadata " + meta + "ObjectMeta",
                                "2 spec APIServiceSpec",
                                "3 status APIServiceStatus"))
                .addMessageType(
                        message(
                                "APIServiceSpec",
                                "1 service ServiceReference",
                                "2 group string",
                                "3 version string",
                                "4 insecureSkipTLSVerify bool",
                                "5 caBundle bytes",
                                "7 groupPriorityMinimum int32",
                                "8 versionPriority int32"))
                .addMessageType(
                        message(
                                "ServiceReference",
                                "1 namespace string",
                                "2 name string",
                                "3 port int32"))
                .addMessageType(
                        message("APIServiceStatus", "1 conditions APIServiceCondition repeated"))
                .addMessageType(
                        message(
                                "APIServiceCondition",
                                "1 type string",
                                "2 status string",
                                "3 lastTransitionTime " + meta + "Time",
                                "4 reason string",
                                "5 message string"))
                .build();
    }

    /**
     * @param fields each as {@code NUMBER NAME TYPE [repeated]}
     */
    private static DescriptorProto message(String name, String... fields) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(name);
        for (String field : fields) {
            String[] words = field.split(" ", -1);
            FieldDescriptorProto.Builder entry =
                    message.addFieldBuilder()
                            .setNumber(Integer.parseInt(words[0]))
                            .setName(words[1])
                            .setLabel(
                                    words.length > 3
                                            ? FieldDescriptorProto.Label.LABEL_REPEATED
                                            : FieldDescriptorProto.Label.LABEL_OPTIONAL);
            if (Character.isLowerCase(words[2].charAt(0))) {
                entry.setType(
                        FieldDescriptorProto.Type.valueOf(
                                "TYPE_" + words[2].toUpperCase(Locale.ROOT)));
            } else {
                entry.setTypeName(words[2]);
            }
        }
        return message.build();
    }

    private static void addWithDependencies(FileDescriptor file, Set<FileDescriptor> ordered) {
        file.getDependencies().forEach(dependency -> addWithDependencies(dependency, ordered));
        ordered.add(file);
    }
}

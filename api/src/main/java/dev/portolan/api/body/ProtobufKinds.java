package dev.portolan.api.body;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * The protobuf descriptors of the built-in Kubernetes kinds, loaded from a bundled descriptor set.
 * The test class {@code ProtobufDescriptors} generates that file.
 */
final class ProtobufKinds {
    static final String RESOURCE = "kubernetes-descriptors.binpb.gz";
    static final String META_PACKAGE = "k8s.io.apimachinery.pkg.apis.meta.v1.";
    static final String CRD_PACKAGE = "k8s.io.apiextensions_apiserver.pkg.apis.apiextensions.v1.";
    static final String AGGREGATOR_PACKAGE = "k8s.io.kube_aggregator.pkg.apis.apiregistration.v1.";

    private static final Map<String, Descriptor> MESSAGES = load();

    /** The message that wraps every protobuf body. */
    static final Descriptor ENVELOPE = message("k8s.io.apimachinery.pkg.runtime.Unknown");

    private ProtobufKinds() {}

    /**
     * Finds the descriptor of a kind. Kinds such as DeleteOptions are valid in every group, but
     * defined only in {@code meta.v1}.
     */
    static Optional<Descriptor> find(String apiVersion, String kind) {
        int slash = apiVersion.indexOf('/');
        String group = slash < 0 ? "core" : apiVersion.substring(0, slash).split("\\.", 2)[0];
        String name =
                switch (apiVersion) {
                    case "apiextensions.k8s.io/v1" -> CRD_PACKAGE + kind;
                    case "apiregistration.k8s.io/v1" -> AGGREGATOR_PACKAGE + kind;
                    default ->
                            "k8s.io.api."
                                    + group
                                    + "."
                                    + apiVersion.substring(slash + 1)
                                    + "."
                                    + kind;
                };
        return Optional.ofNullable(MESSAGES.get(name))
                .or(() ->
                        kind.endsWith("Options")
                                ? Optional.ofNullable(MESSAGES.get(META_PACKAGE + kind))
                                : Optional.empty());
    }

    /**
     * Returns the descriptor with a fully qualified name.
     *
     * @throws NullPointerException if the name is unknown
     */
    static Descriptor message(String name) {
        return Objects.requireNonNull(MESSAGES.get(name), name);
    }

    private static Map<String, Descriptor> load() {
        try (InputStream in =
                        Objects.requireNonNull(
                                ProtobufKinds.class.getResourceAsStream(RESOURCE), RESOURCE);
                InputStream unzipped = new GZIPInputStream(in)) {
            Map<String, FileDescriptor> files = new LinkedHashMap<>();
            Map<String, Descriptor> messages = new HashMap<>();
            for (FileDescriptorProto proto : FileDescriptorSet.parseFrom(unzipped).getFileList()) {
                FileDescriptor[] dependencies =
                        proto.getDependencyList().stream()
                                .map(files::get)
                                .toArray(FileDescriptor[]::new);
                FileDescriptor file = FileDescriptor.buildFrom(proto, dependencies);
                files.put(proto.getName(), file);
                file.getMessageTypes()
                        .forEach(message -> messages.put(message.getFullName(), message));
            }
            return Map.copyOf(messages);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + RESOURCE, e);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(
                    RESOURCE + " is invalid: each file must come after its imports", e);
        }
    }
}

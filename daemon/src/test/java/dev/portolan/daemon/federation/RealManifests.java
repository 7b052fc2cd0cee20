package dev.portolan.daemon.federation;

import dev.portolan.cli.client.KubectlApply;
import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A test fixture that loads third-party manifests written for a single cluster. They are read from
 * {@code shared/data/manifests} next to the repository, or from the data directory in the system
 * property {@code portolan.shared}.
 */
record RealManifests(Path root) {
    /** The API versions of Istio and Kustomize, which a plain cluster does not serve. */
    private static final String ADD_ON_API_VERSIONS = ".*istio\\.io/.*|kustomize\\..*";

    /** Returns the manifests, or skips the test if they are missing. */
    static RealManifests require() {
        return new RealManifests(ConformanceData.requireShared("data/manifests"));
    }

    /**
     * Returns Online Boutique, a shop of eleven services, with its network policies and without its
     * Istio objects.
     */
    List<Document> onlineBoutique() {
        List<Document> objects = new ArrayList<>(read("online-boutique"));
        objects.addAll(read("online-boutique/network-policies"));
        return objects;
    }

    /** Returns the Kubernetes guestbook example, without its legacy and all-in-one variants. */
    List<Document> guestbook() {
        return read("k8s-examples/guestbook");
    }

    /** Returns the Cassandra example, with its storage class {@code fast}. */
    List<Document> cassandra() {
        return read("k8s-examples/cassandra");
    }

    /** Parses the files in a directory, ignoring subdirectories. */
    List<Document> read(String directory) {
        List<Document> objects = new ArrayList<>();
        try (Stream<Path> files = Files.list(root.resolve(directory))) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                KubectlApply.read(file.toString(), Files.readString(file)).stream()
                        .filter(object -> !object.apiVersion().matches(ADD_ON_API_VERSIONS))
                        .forEach(objects::add);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return objects;
    }
}

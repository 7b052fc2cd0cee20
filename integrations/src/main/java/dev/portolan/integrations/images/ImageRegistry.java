package dev.portolan.integrations.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.hash.Hashing;

import dev.portolan.model.net.Pem;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.workload.ImageReference;

import land.oras.ArtifactType;
import land.oras.ContainerRef;
import land.oras.ManifestDescriptor;
import land.oras.Registry;
import land.oras.auth.UsernamePasswordProvider;
import land.oras.exception.OrasException;

import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads from one OCI registry over HTTPS. Calls block until their thread is interrupted, and throw
 * an {@link OrasException} if the registry fails. Thread-safe.
 */
final class ImageRegistry {
    private static final int MAX_BLOB_BYTES = 16 << 20;

    /**
     * The connection settings. {@code dockerConfig} is the JSON of Docker's {@code config.json}.
     */
    record Access(String host, String caBundle, String dockerConfig) {
        @Override
        public String toString() {
            return host;
        }
    }

    private final Registry client;

    /** Bounds the blobs that are in memory, in bytes. */
    private final Semaphore memory = new Semaphore(2 * MAX_BLOB_BYTES, true);

    ImageRegistry(Access access) {
        Registry.Builder builder = Registry.builder().withRegistry(access.host());
        if (!access.caBundle().isEmpty()) {
            builder.withCaContent(Pem.decodeBundle(access.caBundle()));
        }
        for (var entry :
                UntrustedJson.parse(access.dockerConfig().getBytes(UTF_8))
                        .path("auths")
                        .properties()) {
            String host =
                    entry.getKey()
                            .replaceAll("^https://|/.*", "")
                            .replace("index.docker.io", "docker.io");
            if (host.equals(access.host())) {
                JsonNode login = entry.getValue();
                String[] pair =
                        Base64Text.decode("auth", login.path("auth").asText()).split(":", 2);
                builder.withAuthProvider(
                        pair.length == 2
                                ? new UsernamePasswordProvider(pair[0], pair[1])
                                : new UsernamePasswordProvider(
                                        login.path("username").asText(),
                                        login.path("password").asText()));
            }
        }
        client = builder.build();
    }

    static boolean isDigest(String text) {
        return text.matches("sha256:[0-9a-f]{64}");
    }

    /**
     * Returns the digest that a tag names; that of the index for an image with several platforms.
     */
    Optional<String> resolve(ImageReference image) {
        return manifestBytes(image.repository() + ":" + image.tag().orElse("latest"))
                .map(bytes -> "sha256:" + Hashing.sha256().hashBytes(bytes));
    }

    /** Returns the manifest or index of a full reference, or a missing node. */
    JsonNode manifest(String reference) {
        return manifestBytes(reference).map(UntrustedJson::parse).orElse(MissingNode.getInstance());
    }

    /**
     * Returns the digests of the manifests that refer to an image, oldest first. A registry without
     * the referrers API lists them under a tag, whatever their type (OCI Distribution 1.1).
     */
    List<String> referrers(String repository, String digest, String artifactType) {
        return ifFound(() ->
                        client.getReferrers(
                                ContainerRef.parse(repository + "@" + digest),
                                ArtifactType.from(artifactType)))
                .map(index ->
                        Stream.ofNullable(index.getManifests())
                                .flatMap(List::stream)
                                .sorted(Comparator.comparing(ImageRegistry::creationTime))
                                .map(ManifestDescriptor::getDigest))
                .orElseGet(() ->
                        manifest(repository + ":" + digest.replace(':', '-'))
                                .path("manifests")
                                .valueStream()
                                .map(entry -> entry.path("digest").asText()))
                .filter(ImageRegistry::isDigest)
                .toList();
    }

    /** Passes the content of a manifest's layer to a function. */
    <T> Optional<T> readLayer(
            String repository, JsonNode layer, Function<byte[], Optional<T>> reader)
            throws IOException, InterruptedException {
        long size = layer.path("size").asLong();
        String digest = layer.path("digest").asText();
        if (size < 0 || size > MAX_BLOB_BYTES || !isDigest(digest)) {
            throw new IOException("a signature or attestation is malformed, or larger than 16 MiB");
        }
        memory.acquire((int) size);
        try (InputStream blob = client.fetchBlob(ContainerRef.parse(repository + "@" + digest))) {
            return reader.apply(blob.readNBytes((int) size));
        } finally {
            memory.release((int) size);
        }
    }

    private Optional<byte[]> manifestBytes(String reference) {
        return ifFound(() ->
                client.getDescriptor(ContainerRef.parse(reference)).getJson().getBytes(UTF_8));
    }

    private static String creationTime(ManifestDescriptor manifest) {
        Map<String, String> annotations = manifest.getAnnotations();
        return annotations == null
                ? ""
                : annotations.getOrDefault("org.opencontainers.image.created", "");
    }

    private static <T> Optional<T> ifFound(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (OrasException e) {
            return switch (e.getStatusCode()) {
                case 404 -> Optional.empty();
                case 401, 403 ->
                        throw new OrasException(
                                "access is denied, or the repository does not exist");
                default -> throw e;
            };
        }
    }
}

package dev.portolan.integrations.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.hash.Hashing;

import dev.portolan.model.net.ImageReference;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.Base64Text;

import land.oras.ContainerRef;
import land.oras.auth.AuthProvider;
import land.oras.auth.HttpClient;
import land.oras.auth.NoAuthProvider;
import land.oras.auth.Scopes;
import land.oras.auth.UsernamePasswordProvider;
import land.oras.exception.OrasException;
import land.oras.utils.Const;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads from one OCI registry over HTTPS. Calls block until their thread is interrupted, and throw
 * an {@link OrasException} if the registry fails. Thread-safe.
 */
final class ImageRegistry {
    private static final int MAX_BLOB_BYTES = 16 << 20;
    private static final int MAX_REFERRERS = 10_000;
    private static final Pattern NEXT_PAGE = Pattern.compile("<[^>?]*(\\?[^>]*)>; *rel=\"?next");

    /** The statuses with which registries say that they have no referrers API. */
    private static final Set<Integer> UNSUPPORTED = Set.of(400, 404, 405, 406);

    /**
     * The connection settings. {@code dockerConfig} is the JSON of Docker's {@code config.json}.
     */
    record Access(String host, String caBundle, String dockerConfig) {
        @Override
        public String toString() {
            return host;
        }
    }

    private record Referrer(String digest, String created) {}

    /**
     * ORAS's lower layer, which logs in. Its {@code Registry} reads only the first page of
     * referrers.
     */
    private final HttpClient client;

    private final AuthProvider login;

    /** Bounds the blobs that are in memory, in bytes. */
    private final Semaphore memory = new Semaphore(3 * MAX_BLOB_BYTES, true);

    ImageRegistry(Access access) {
        var builder = HttpClient.Builder.builder();
        if (!access.caBundle().isEmpty()) {
            builder.withCaContent(Pem.decodeBundle(access.caBundle()));
        }
        client = builder.build();
        login = loginFor(access);
    }

    static boolean isDigest(String text) {
        return text.matches("sha256:[0-9a-f]{64}");
    }

    /**
     * Returns the digest of an image if it exists; that of the index for an image with several
     * platforms.
     */
    Optional<String> resolve(ImageReference image) {
        if (image.digest().isPresent()) {
            return image.digest()
                    .filter(digest -> manifestBytes(image.repository() + "@" + digest).isPresent());
        }
        return manifestBytes(image.repository() + ":" + image.tag().orElse("latest"))
                .map(bytes -> "sha256:" + Hashing.sha256().hashBytes(bytes));
    }

    /** Returns the manifest or index of a full reference, or a missing node. */
    JsonNode manifest(String reference) {
        return manifestBytes(reference).map(UntrustedJson::parse).orElse(MissingNode.getInstance());
    }

    /**
     * Returns the digests of the manifests that refer to an image, oldest first. A registry without
     * the referrers API lists them under a tag (OCI Distribution 1.1).
     */
    List<String> referrers(String repository, String digest) {
        var image = ContainerRef.parse(repository + "@" + digest);
        List<Referrer> referrers = new ArrayList<>();
        for (Optional<String> query = Optional.of(""); query.isPresent(); ) {
            var page = get(image, image.getReferrersPath(null) + query.get());
            JsonNode index =
                    UNSUPPORTED.contains(page.statusCode())
                            ? manifest(repository + ":" + digest.replace(':', '-'))
                            : UntrustedJson.parse(bodyOf(page).getBytes(UTF_8));
            for (JsonNode entry : index.path("manifests")) {
                referrers.add(
                        new Referrer(
                                entry.path("digest").asText(),
                                entry.at("/annotations/org.opencontainers.image.created")
                                        .asText()));
            }
            if (referrers.size() > MAX_REFERRERS) {
                throw new OrasException("the image has more than " + MAX_REFERRERS + " referrers");
            }
            query =
                    NEXT_PAGE
                            .matcher(page.headers().getOrDefault("link", ""))
                            .results()
                            .findFirst()
                            .map(link -> link.group(1));
        }
        return referrers.stream()
                .sorted(Comparator.comparing(Referrer::created))
                .map(Referrer::digest)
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
        var blob = ContainerRef.parse(repository + "@" + digest);
        memory.acquire((int) size);
        try {
            var response =
                    client.download(
                            URI.create("https://" + blob.getBlobsPath(null)),
                            Map.of(),
                            Scopes.of(blob),
                            login);
            try (var _ = response.response()) {
                return reader.apply(bodyOf(response).readNBytes((int) size));
            }
        } finally {
            memory.release((int) size);
        }
    }

    private Optional<byte[]> manifestBytes(String reference) {
        var manifest = ContainerRef.parse(reference);
        return Optional.of(get(manifest, manifest.getManifestsPath()))
                .filter(response -> response.statusCode() != 404)
                .map(response -> bodyOf(response).getBytes(UTF_8));
    }

    private HttpClient.ResponseWrapper<String> get(ContainerRef scope, String address) {
        try {
            return client.get(
                    URI.create("https://" + address),
                    Map.of("Accept", Const.MANIFEST_ACCEPT_TYPE),
                    Scopes.of(scope),
                    login);
        } catch (OrasException e) {
            throw e.getStatusCode() > 0 ? failure(e.getStatusCode()) : e;
        }
    }

    private <T> T bodyOf(HttpClient.ResponseWrapper<T> response) {
        if (response.statusCode() != 200) {
            throw failure(response.statusCode());
        }
        return response.response();
    }

    private OrasException failure(int status) {
        String credentials =
                login instanceof NoAuthProvider
                        ? "; no credentialsRef has a login for this host"
                        : "; the login from credentialsRef was sent";
        return new OrasException(
                status == 401 || status == 403
                        ? "access is denied, or the repository does not exist" + credentials
                        : "the response has the status " + status);
    }

    private static AuthProvider loginFor(Access access) {
        for (var entry :
                UntrustedJson.parse(access.dockerConfig().getBytes(UTF_8))
                        .path("auths")
                        .properties()) {
            String host =
                    entry.getKey()
                            .replaceAll("^https://|/.*", "")
                            .replace("index.docker.io", "docker.io");
            if (host.equals(access.host())) {
                JsonNode fields = entry.getValue();
                String[] pair =
                        Base64Text.decode("auth", fields.path("auth").asText()).split(":", 2);
                return pair.length == 2
                        ? new UsernamePasswordProvider(pair[0], pair[1])
                        : new UsernamePasswordProvider(
                                fields.path("username").asText(), fields.path("password").asText());
            }
        }
        return new NoAuthProvider();
    }
}

package dev.portolan.integrations.images;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.hash.Hashing;

import dev.portolan.model.net.ImageReference;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reads manifests, referrers and layers from one registry (OCI Distribution 1.1). Thread-safe;
 * calls block.
 */
final class ImageRegistry {
    private static final int MAX_MANIFEST_BYTES = 4 << 20;
    static final int MAX_BLOB_BYTES = 16 << 20;
    private static final int MAX_REFERRERS = 10_000;
    private static final Pattern NEXT_PAGE = Pattern.compile("<[^>?]*(\\?[^>]*)>; *rel=\"?next");

    /** The statuses with which registries say that they have no referrers API. */
    private static final Set<Integer> UNSUPPORTED = Set.of(400, 404, 405, 406);

    /**
     * A manifest that refers to an image.
     *
     * @param created the time that it claims, or {@link Instant#MAX} for none
     */
    record Referrer(String digest, Instant created) {}

    /**
     * The referrers of an image.
     *
     * @param isTagged true if they come from an index under a tag, which any pusher can rewrite
     */
    record Referrers(List<Referrer> oldestFirst, boolean isTagged) {}

    private final RegistryClient client;

    /** Bounds the blobs that are in memory, in bytes. */
    private final Semaphore memory = new Semaphore(3 * MAX_BLOB_BYTES, true);

    ImageRegistry(RegistryClient.Access access) {
        client = new RegistryClient(access);
    }

    static boolean isDigest(String text) {
        return text.matches("sha256:[0-9a-f]{64}");
    }

    /**
     * Returns the digest of an image if it exists; that of the index for an image with several
     * platforms.
     */
    Optional<String> resolve(ImageReference image) throws IOException {
        return manifestBytes(image.repository(), image.digest().or(image::tag).orElse("latest"))
                .map(bytes -> image.digest().orElse("sha256:" + Hashing.sha256().hashBytes(bytes)));
    }

    /** Returns the manifest or index with a tag or a digest, or a missing node. */
    JsonNode manifest(String repository, String reference) throws IOException {
        return manifestBytes(repository, reference)
                .map(UntrustedJson::parse)
                .orElse(MissingNode.getInstance());
    }

    /**
     * Returns the referrers whose descriptors pass a filter. A registry without the referrers API
     * lists them under a tag.
     */
    Referrers referrers(String repository, String digest, Predicate<JsonNode> filter)
            throws IOException {
        List<Referrer> referrers = new ArrayList<>();
        for (Optional<String> query = Optional.of(""); query.isPresent(); ) {
            HttpResponse<byte[]> page =
                    client.get(repository, "referrers/" + digest + query.get(), MAX_MANIFEST_BYTES);
            if (query.get().isEmpty() && UNSUPPORTED.contains(page.statusCode())) {
                return new Referrers(
                        entriesOf(manifest(repository, digest.replace(':', '-')), filter), true);
            }
            JsonNode index = UntrustedJson.parse(client.bodyOf(page));
            referrers.addAll(entriesOf(index, filter));
            if (index.isMissingNode() || referrers.size() > MAX_REFERRERS) {
                throw new IOException("the list of its referrers is malformed or too large");
            }
            query =
                    NEXT_PAGE
                            .matcher(String.join(",", page.headers().allValues("Link")))
                            .results()
                            .findFirst()
                            .map(link -> link.group(1));
        }
        referrers.sort(Comparator.comparing(Referrer::created));
        return new Referrers(List.copyOf(referrers), false);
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
        try {
            return reader.apply(
                    client.bodyOf(client.get(repository, "blobs/" + digest, (int) size)));
        } finally {
            memory.release((int) size);
        }
    }

    private Optional<byte[]> manifestBytes(String repository, String reference) throws IOException {
        HttpResponse<byte[]> response =
                client.get(repository, "manifests/" + reference, MAX_MANIFEST_BYTES);
        return response.statusCode() == 404
                ? Optional.empty()
                : Optional.of(client.bodyOf(response));
    }

    private static List<Referrer> entriesOf(JsonNode index, Predicate<JsonNode> filter) {
        return index.path("manifests")
                .valueStream()
                .filter(filter)
                .map(entry -> new Referrer(entry.path("digest").asText(), createdOf(entry)))
                .filter(referrer -> isDigest(referrer.digest()))
                .toList();
    }

    private static Instant createdOf(JsonNode entry) {
        try {
            return Instant.parse(
                    entry.at("/annotations/org.opencontainers.image.created").asText());
        } catch (DateTimeParseException e) {
            return Instant.MAX;
        }
    }
}

package dev.portolan.integrations.images;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The signatures and attestations beside one image. Cosign 3 stores Sigstore bundles as referrers,
 * and cosign 2 stores layers under the tags {@code sha256-….sig} and {@code .att}. An artifact
 * counts only if its signed part names the image's digest and the right type.
 *
 * @param turn the permit with which one user downloads one layer at a time
 * @see <a href="https://github.com/sigstore/cosign/tree/main/specs">cosign's specifications</a>
 */
record CosignArtifacts(ImageRegistry registry, String repository, String digest, Semaphore turn) {
    /** The layers that one search downloads. */
    private static final int MAX_LAYERS = 16;

    private static final int MAX_SIGNATURE_BYTES = 64 << 10;
    private static final String BUNDLE = "application/vnd.dev.sigstore.bundle.v0.3+json";
    private static final String SIGNATURE = "https://sigstore.dev/cosign/sign/v1";
    private static final String SCAN = "https://cosign.sigstore.dev/attestation/vuln/v1";

    boolean isSigned(TrustedKeys keys) throws IOException, InterruptedException {
        for (JsonNode layer :
                layersOfTag(".sig").reversed().stream()
                        .filter(CosignArtifacts::mayBeSignature)
                        .limit(MAX_LAYERS)
                        .toList()) {
            JsonNode signature =
                    layer.path("annotations").path("dev.cosignproject.cosign/signature");
            Optional<JsonNode> claims =
                    read(
                            layer,
                            payload ->
                                    keys.verify(signature, payload)
                                            ? Optional.of(UntrustedJson.parse(payload))
                                            : Optional.empty());
            if (claims.filter(
                            found ->
                                    found.at("/critical/image/docker-manifest-digest")
                                            .asText()
                                            .equals(digest))
                    .isPresent()) {
                return true;
            }
        }
        // Scans pile up after the signature, so the search starts at the oldest bundle.
        return firstPredicate(
                        bundles(registry.referrers(repository, digest), SIGNATURE)
                                .filter(CosignArtifacts::mayBeSignature),
                        SIGNATURE,
                        keys,
                        Optional::of)
                .isPresent();
    }

    Optional<ScanReport> newestScan(TrustedKeys keys) throws IOException, InterruptedException {
        Stream<JsonNode> bundled = bundles(registry.referrers(repository, digest).reversed(), SCAN);
        Stream<JsonNode> tagged =
                layersOfTag(".att").reversed().stream()
                        .filter(layer ->
                                layer.at("/annotations/predicateType").asText(SCAN).equals(SCAN));
        return Stream.of(
                        firstPredicate(bundled, SCAN, keys, ScanReport::read),
                        firstPredicate(tagged, SCAN, keys, ScanReport::read))
                .flatMap(Optional::stream)
                .max(Comparator.comparing(ScanReport::finished));
    }

    private List<JsonNode> layersOfTag(String suffix) {
        return registry.manifest(repository + ":" + digest.replace(':', '-') + suffix)
                .path("layers")
                .valueStream()
                .toList();
    }

    /**
     * Returns the layers that claim to be bundles of a type. Their manifests are read on demand.
     */
    private Stream<JsonNode> bundles(List<String> referrers, String type) {
        return referrers.stream()
                .map(referrer -> registry.manifest(repository + "@" + referrer))
                .filter(manifest ->
                        manifest.at("/annotations/dev.sigstore.bundle.predicateType")
                                .asText(type)
                                .equals(type))
                .map(manifest -> manifest.at("/layers/0"))
                .filter(layer -> layer.path("mediaType").asText().equals(BUNDLE));
    }

    private <T> Optional<T> firstPredicate(
            Stream<JsonNode> layers,
            String type,
            TrustedKeys keys,
            Function<JsonNode, Optional<T>> reader)
            throws IOException, InterruptedException {
        for (Iterator<JsonNode> remaining = layers.limit(MAX_LAYERS).iterator();
                remaining.hasNext(); ) {
            Optional<T> found =
                    read(
                            remaining.next(),
                            blob ->
                                    predicate(UntrustedJson.parse(blob), type, keys)
                                            .flatMap(reader));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<JsonNode> predicate(JsonNode blob, String type, TrustedKeys keys) {
        return keys.open(blob.has("dsseEnvelope") ? blob.path("dsseEnvelope") : blob)
                .filter(statement -> statement.text("predicateType").equals(type))
                .filter(statement ->
                        statement.items("subject").stream().anyMatch(this::isThisImage))
                .map(statement -> statement.at("predicate"));
    }

    private boolean isThisImage(JsonNode subject) {
        return digest.equals("sha256:" + subject.at("/digest/sha256").asText());
    }

    private static boolean mayBeSignature(JsonNode layer) {
        return layer.path("size").asLong() <= MAX_SIGNATURE_BYTES;
    }

    private <T> Optional<T> read(JsonNode layer, Function<byte[], Optional<T>> reader)
            throws IOException, InterruptedException {
        turn.acquire();
        try {
            return registry.readLayer(repository, layer, reader);
        } finally {
            turn.release();
        }
    }
}

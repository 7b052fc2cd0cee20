package dev.portolan.integrations.images;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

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

    /**
     * The valid scans that are compared under a tag. More would stop no pusher, who can rewrite it.
     */
    private static final int MAX_TAGGED_SCANS = 4;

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
        return hasSignedBundle(keys);
    }

    /** Scans pile up after the signature, so the search starts at the oldest bundle. */
    private boolean hasSignedBundle(TrustedKeys keys) throws IOException, InterruptedException {
        int downloads = 0;
        for (ImageRegistry.Referrer referrer : referrers(SIGNATURE).oldestFirst()) {
            Optional<JsonNode> layer =
                    bundleOf(referrer, SIGNATURE).filter(CosignArtifacts::mayBeSignature);
            if (layer.isEmpty()) {
                continue;
            }
            if (++downloads > MAX_LAYERS) {
                return false;
            }
            if (read(layer.get(), blob -> predicate(blob, SIGNATURE, keys)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the scan with the latest signed time. Under a tag, only the last ones are compared.
     *
     * @throws IOException also if too many referrers could hold a newer scan
     */
    Optional<ScanReport> newestScan(TrustedKeys keys) throws IOException, InterruptedException {
        return withBundledScans(attachedScans(keys), keys).stream()
                .max(Comparator.comparing(ScanReport::finished));
    }

    /** Returns the last scans in the format of cosign 2. */
    private List<ScanReport> attachedScans(TrustedKeys keys)
            throws IOException, InterruptedException {
        Iterator<JsonNode> layers =
                layersOfTag(".att").reversed().stream()
                        .filter(layer ->
                                layer.at("/annotations/predicateType").asText(SCAN).equals(SCAN))
                        .limit(MAX_LAYERS)
                        .iterator();
        List<ScanReport> scans = new ArrayList<>();
        while (layers.hasNext() && scans.size() < MAX_TAGGED_SCANS) {
            JsonNode layer = layers.next();
            if (!isReplaced(layer, scans.size())) {
                scanIn(layer, keys).ifPresent(scans::add);
            }
        }
        return scans;
    }

    /**
     * Returns the known scans, and those among the referrers that could be the newest.
     *
     * <p>A referrer's time of creation is unsigned, but nobody can change it in the manifest that
     * the signer has pushed. So a referrer from before a known scan holds no newer one.
     */
    private List<ScanReport> withBundledScans(List<ScanReport> known, TrustedKeys keys)
            throws IOException, InterruptedException {
        ImageRegistry.Referrers referrers = referrers(SCAN);
        List<ScanReport> scans = new ArrayList<>(known);
        int downloads = 0;
        for (ImageRegistry.Referrer referrer : referrers.oldestFirst().reversed()) {
            int valid = scans.size() - known.size();
            boolean hasEnough =
                    referrers.isTagged()
                            ? valid == MAX_TAGGED_SCANS || downloads == MAX_LAYERS
                            : scans.stream()
                                    .anyMatch(scan -> scan.finishedAfter(referrer.created()));
            if (hasEnough) {
                break;
            }
            Optional<JsonNode> layer = bundleOf(referrer, SCAN);
            if (layer.isEmpty() || (referrers.isTagged() && isReplaced(layer.get(), valid))) {
                continue;
            }
            if (++downloads > MAX_LAYERS) {
                throw new IOException(
                        "more than "
                                + MAX_LAYERS
                                + " attestations could be its newest scan, and the policy's keys"
                                + " have signed "
                                + valid
                                + " of the last "
                                + MAX_LAYERS
                                + "; delete those that you do not need");
            }
            scanIn(layer.get(), keys).ifPresent(scans::add);
        }
        return scans;
    }

    /** Under a tag, a report that is too large to read is replaced by any valid one after it. */
    private static boolean isReplaced(JsonNode layer, int laterScans) {
        return laterScans > 0 && layer.path("size").asLong() > ImageRegistry.MAX_BLOB_BYTES;
    }

    private Optional<ScanReport> scanIn(JsonNode layer, TrustedKeys keys)
            throws IOException, InterruptedException {
        return read(layer, blob -> predicate(blob, SCAN, keys).flatMap(ScanReport::read));
    }

    private List<JsonNode> layersOfTag(String suffix) throws IOException {
        return registry.manifest(repository, digest.replace(':', '-') + suffix)
                .path("layers")
                .valueStream()
                .toList();
    }

    private ImageRegistry.Referrers referrers(String type) throws IOException {
        return registry.referrers(repository, digest, descriptor -> mayHaveType(descriptor, type));
    }

    /** Returns a referrer's layer, if it claims to be a bundle of the type. */
    private Optional<JsonNode> bundleOf(ImageRegistry.Referrer referrer, String type)
            throws IOException {
        return Optional.of(registry.manifest(repository, referrer.digest()))
                .filter(manifest -> mayHaveType(manifest, type))
                .map(manifest -> manifest.at("/layers/0"))
                .filter(layer -> layer.path("mediaType").asText().equals(BUNDLE));
    }

    private static boolean mayHaveType(JsonNode annotated, String type) {
        return annotated
                .at("/annotations/dev.sigstore.bundle.predicateType")
                .asText(type)
                .equals(type);
    }

    private Optional<JsonNode> predicate(byte[] content, String type, TrustedKeys keys) {
        JsonNode blob = UntrustedJson.parse(content);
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

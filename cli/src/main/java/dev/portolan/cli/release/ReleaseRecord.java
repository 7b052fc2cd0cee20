package dev.portolan.cli.release;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.ManifestFiles;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/**
 * One revision of a Helm release, as Helm stores it in a Secret: JSON, compressed with gzip and
 * encoded in Base64.
 *
 * @param status Helm's word for the outcome, such as {@code deployed} or {@code failed}
 * @param manifests the objects and hooks, and the {@code crds/} of the chart without its subcharts
 * @param failedHooks the hooks that have made the revision fail
 */
public record ReleaseRecord(
        String name,
        int revision,
        String status,
        List<Document> manifests,
        List<Document> failedHooks) {
    private static final int MAX_BYTES = 32 << 20;

    public ReleaseRecord {
        manifests = List.copyOf(manifests);
        failedHooks = List.copyOf(failedHooks);
    }

    /** Returns the newest revision of a release; empty if it is not installed. */
    public static Optional<ReleaseRecord> find(
            ControlClient client, Namespace namespace, String name) {
        String selector =
                URLEncoder.encode(
                        "owner=helm,status!=superseded,name=" + name, StandardCharsets.UTF_8);
        return client
                .list(
                        ControlClient.path(ResourceType.SECRETS, namespace, "")
                                + "?labelSelector="
                                + selector)
                .stream()
                .max(
                        Comparator.comparingInt(
                                secret -> secret.at("metadata", "labels", "version").asInt()))
                .map(ReleaseRecord::read);
    }

    static ReleaseRecord read(Document secret) {
        String where = "the release record " + secret.name();
        Base64.Decoder base64 = Base64.getDecoder();
        try (var json =
                new GZIPInputStream(
                        new ByteArrayInputStream(
                                base64.decode(base64.decode(secret.text("data", "release")))))) {
            Document release = Document.parse(json.readNBytes(MAX_BYTES));
            List<String> texts = new ArrayList<>(List.of(release.text("manifest")));
            release.items("hooks").forEach(hook -> texts.add(hook.path("manifest").asText()));
            for (JsonNode file : release.items("chart", "files")) {
                if (file.path("name").asText().matches("crds/.*\\.(ya?ml|json)")) {
                    texts.add(
                            new String(
                                    base64.decode(file.path("data").asText()),
                                    StandardCharsets.UTF_8));
                }
            }
            String status = release.text("info", "status");
            return new ReleaseRecord(
                    release.text("name"),
                    release.at("version").asInt(),
                    status,
                    texts.stream()
                            .flatMap(text -> ManifestFiles.parse(where, text).stream())
                            .toList(),
                    release.items("hooks").stream()
                            .filter(hook ->
                                    status.equals("failed")
                                            && hook.at("/last_run/phase").asText().equals("Failed"))
                            .flatMap(hook ->
                                    ManifestFiles.parse(where, hook.path("manifest").asText())
                                            .stream())
                            .toList());
        } catch (IOException | IllegalArgumentException | DocumentException e) {
            throw new ClientException("cannot read " + where, e);
        }
    }
}

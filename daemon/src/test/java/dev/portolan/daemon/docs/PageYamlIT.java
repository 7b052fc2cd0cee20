package dev.portolan.daemon.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.ManifestFiles;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests the YAML blocks of all pages. The API must accept each manifest in a dry run with strict
 * field validation. Any other block must be valid settings, or a valid part of one of those
 * manifests.
 */
@Tag("slow")
class PageYamlIT {
    private static final int NETWORK_OCTET = 187;
    private static final Path RECORDED =
            Path.of("src/test/resources/dev/portolan/daemon/docs/recorded-objects.jsonl");
    private static final Pattern MANIFEST = Pattern.compile("(?m)^kind: ");

    /**
     * The first keys of the blocks that configure Prometheus, other programs, or the Helm chart.
     */
    private static final Pattern OTHER_CONFIGURATION =
            Pattern.compile(
                    "(alertmanager|global|image|rule_files|scrape_configs|serviceMonitor):");

    private static final Pattern OTHER_API = Pattern.compile("(argoproj|.*\\.fluxcd)\\.io/.*");

    private static final String PREREQUISITES =
            """
            {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
            ---
            apiVersion: portolan.dev/v1alpha1
            kind: ZoneDelegation
            metadata: {name: example}
            spec: {zone: example.org, namespaces: [shop]}
            ---
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: prometheuses.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              names: {kind: Prometheus, plural: prometheuses}
              scope: Namespaced
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    private static final List<Document> MANIFESTS = new ArrayList<>();
    private static final List<PageCode> FRAGMENTS = new ArrayList<>();
    private static TestFederation federation;

    @BeforeAll
    static void start() throws Exception {
        // A random key would add a line to the recorded objects each time.
        var fixed = new RSAPublicKeySpec(BigInteger.ONE.setBit(3071), RSAKeyGenParameterSpec.F4);
        byte[] key = KeyFactory.getInstance("RSA").generatePublic(fixed).getEncoded();
        for (PageCode code : PageCode.ofAllPages()) {
            if (!code.language().equals("yaml")
                    || OTHER_CONFIGURATION.matcher(code.text()).lookingAt()) {
                continue;
            }
            if (MANIFEST.matcher(code.text()).find()) {
                MANIFESTS.addAll(
                        ManifestFiles.parse(code.page().toString(), withKey(code.text(), key)));
            } else {
                FRAGMENTS.add(code);
            }
        }
        // The page shows only the spec of this example.
        MANIFESTS.addAll(
                ManifestFiles.read(
                        List.of(Path.of("../deploy/examples/scaling-schedule.yaml")), false));
        MANIFESTS.removeIf(manifest -> OTHER_API.matcher(manifest.apiVersion()).matches());
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(0).onFreePorts(NETWORK_OCTET), 1);
        federation.apply(Namespace.NONE, PREREQUISITES);
        federation.apply(
                Namespace.NONE,
                ManifestFiles.read(List.of(Path.of("../deploy/interpreters.yaml")), false));
    }

    /** Fills in the public key that a page leaves to the reader, and the alias that repeats it. */
    private static String withKey(String yaml, byte[] key) {
        String content = Base64.getEncoder().encodeToString(key);
        return yaml.replace("the content of cosign.pub", content)
                .replace(
                        "*key",
                        "\"-----BEGIN PUBLIC KEY-----\\n"
                                + content
                                + "\\n-----END PUBLIC KEY-----\"");
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void theApiAcceptsEveryManifest() {
        assertThat(MANIFESTS)
                .hasSizeGreaterThan(20)
                .allSatisfy(manifest -> assertThat(refusal(manifest)).isEmpty());
    }

    /**
     * Finds a check that has become stricter, which no schema shows. With {@code
     * -Dportolan.record=true}, adds the pages' objects of Portolan's kinds, which a release does.
     */
    @Test
    void theApiAcceptsTheObjectsOfEarlierReleases() throws IOException {
        var recorded = new TreeSet<>(Files.readAllLines(RECORDED));

        assertThat(recorded)
                .isNotEmpty()
                .allSatisfy(object -> assertThat(refusal(Document.parse(object))).isEmpty());
        if (Boolean.getBoolean("portolan.record")) {
            MANIFESTS.stream()
                    .filter(manifest -> manifest.apiVersion().startsWith("portolan.dev/"))
                    .forEach(manifest -> recorded.add(manifest.node().toString()));
            Files.write(RECORDED, recorded);
        }
    }

    @Test
    void everyFragmentIsValid() {
        assertThat(FRAGMENTS)
                .hasSizeGreaterThan(15)
                .allSatisfy(fragment ->
                        assertThat(isValid(fragment.text()))
                                .as("valid as settings, or in a manifest of any page")
                                .isTrue());
    }

    @Test
    void reportsAnUnknownField() throws IOException {
        assertThat(isValid("audit: {colour: red}")).isFalse();
        assertThat(isValid("spec: {colour: red}")).isFalse();
        assertThat(isValid("- colour: red")).isFalse();
    }

    private static boolean isValid(String yaml) throws IOException {
        JsonNode fragment = new YAMLMapper().readTree(yaml);
        return ConfigReader.read(ConfigSources.ofFile("page", yaml)) instanceof ConfigResult.Valid
                || MANIFESTS.stream()
                        .flatMap(manifest -> insertions(fragment, manifest))
                        .anyMatch(manifest -> refusal(manifest).isEmpty());
    }

    /** Returns the manifest with the fragment in each place that it may be meant for. */
    private static Stream<Document> insertions(JsonNode fragment, Document manifest) {
        if (!(fragment instanceof ObjectNode fields)) {
            return manifest.at("spec")
                    .propertyStream()
                    .filter(field -> field.getValue().isArray())
                    .map(list ->
                            manifest.edit(
                                    root -> root.withObject("/spec").set(list.getKey(), fragment)));
        }
        if (fields.has("spec") || fields.has("metadata")) {
            return Stream.of(
                    manifest.edit(root ->
                            fields.forEachEntry((name, part) ->
                                    root.withObjectProperty(name).setAll((ObjectNode) part))));
        }
        // The fields are added to the spec, or replace one of its fields.
        return Stream.concat(
                        Stream.of(""), manifest.at("spec").propertyStream().map(Map.Entry::getKey))
                .map(replaced ->
                        manifest.edit(root -> {
                            root.withObject("/spec").remove(replaced);
                            root.withObject("/spec").setAll(fields);
                        }));
    }

    /** Returns the API's error for a dry run. It puts all objects into one namespace. */
    private static Optional<String> refusal(Document manifest) {
        ServedKind kind =
                KindRegistry.federation()
                        .byKind(manifest.apiVersion(), manifest.kind())
                        .orElseThrow();
        Namespace namespace = kind.namespaced() ? Namespace.of("shop") : Namespace.NONE;
        ControlClient.Answer answer =
                federation
                        .client()
                        .send(
                                "POST",
                                ControlClient.path(kind.type(), kind.version(), namespace, "")
                                        + "?dryRun=All&fieldValidation=Strict",
                                manifest.edit(
                                        root -> root.withObject("/metadata").remove("namespace")));
        return answer.isSuccess() ? Optional.empty() : Optional.of(answer.message());
    }
}

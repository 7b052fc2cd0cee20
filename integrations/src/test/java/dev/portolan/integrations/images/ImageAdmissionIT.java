package dev.portolan.integrations.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.NullNode;

import dev.portolan.api.admission.dynamic.AdmissionPlugin;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.RolloutHistory;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests ImagePolicies against a fake registry. The lab's ImagePolicyIT has the real programs. */
@Tag("slow")
class ImageAdmissionIT {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    private static final String SIGNATURE = "https://sigstore.dev/cosign/sign/v1";
    private static final String SCAN = "https://cosign.sigstore.dev/attestation/vuln/v1";
    private static final KindRegistry KINDS = KindRegistry.federation();

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    @AutoClose private final FakeRegistry registry = new FakeRegistry();
    private final ImageAdmission admission = new ImageAdmission(store, KINDS, () -> NOW);
    private final String image = registry.host + "/shop/web:1";
    private final String digest = registry.push("1");
    private final String pinned = image + "@" + digest;
    private final KeyPair key = newKey("EC", 256);

    ImageAdmissionIT() throws Exception {}

    @Test
    void aPinnedTagKeepsItsDigestWithoutTheRegistry() {
        policy("pin", "");
        assertThat(admit(image, "")).isEqualTo(pinned);
        registry.close();

        assertThat(admit(image, pinned)).isEqualTo(pinned);
        assertThat(admit("older-than-the-policy:1", "older-than-the-policy:1"))
                .isEqualTo("older-than-the-policy:1");
        assertThat(admit("busybox", "")).isEqualTo("busybox");
        assertThat(admit(image + "1", pinned)).contains("cannot be checked in its registry");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s/shopping/web",
                "%s/shop/../bank/web",
                "%s0/shop/web",
                "busybox-evil",
                "Evil/library/busybox",
                "169.254.169.254/shop",
                " busybox"
            })
    void anImageOutsideTheRepositoriesIsDenied(String name) {
        policy("pin", "");
        assertThat(admit(name.formatted(registry.host), ""))
                .containsAnyOf("is in none of the repositories", "is not of the form");
    }

    @Test
    void forgedSignaturesProveNothingAndHideNoRealOne() throws Exception {
        KeyPair rsa = newKey("RSA", 2_048);
        policy("signed", ", 'signature': {'keys': [%s, %s]}".formatted(pem(key), pem(rsa)));
        registry.attach(digest, newKey("EC", 256).getPrivate(), statement(SIGNATURE, digest, "{}"));
        registry.attach(
                digest, key.getPrivate(), statement(SIGNATURE, registry.push("other"), "{}"));
        registry.attach(digest, key.getPrivate(), statement(SCAN, digest, "{}"));
        registry.attach(digest, "{\"payload\": \"?\", \"signatures\": [{\"sig\": \"\"}]}", "");
        registry.attach(digest, "[" + "{},".repeat(1_000_000) + "{}]", "");
        assertThat(admit(pinned, ""))
                .contains("violates ImagePolicy signed: none of the policy's keys has signed");

        registry.attach(digest, rsa.getPrivate(), statement(SIGNATURE, digest, "{}"));
        assertThat(admit(image, "")).isEqualTo(pinned);
    }

    @Test
    void theNewestScanDecides() throws Exception {
        requireScan();
        registry.attach(
                digest,
                key.getPrivate(),
                statement(SCAN, digest, "{'scanner': {'result': {'matches': []}}}"));
        assertThat(admit(image, "")).contains("has attested a scan");
        scan(31, "LOW");
        assertThat(admit(image, "")).contains("more than 30d ago");
        scan(2, "MEDIUM");
        assertThat(admit(image, "")).isEqualTo(pinned);
        scan(1, "HIGH");
        assertThat(admit(image, "")).contains("above MEDIUM: CVE-1 (HIGH)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2030-01-01T00:00:00Z", "2026-04-30T13:00:00+12:00", "yesterday", ""})
    void anOlderScanThatIsAttachedAgainHidesNoNewerOne(String created) throws Exception {
        requireScan();
        scan(1, "HIGH");

        registry.attach(digest, signedScan(2, "LOW"), created);

        assertThat(admit(image, "")).contains("CVE-1 (HIGH)");
    }

    @Test
    void manyCopiesOfAnOlderScanHideNoNewerOne() throws Exception {
        requireScan();
        scan(1, "HIGH");

        for (int i = 0; i < 16; i++) {
            registry.attach(digest, signedScan(2, "LOW"), NOW.toString());
        }

        assertThat(admit(image, "")).contains("more than 16 attestations could be its newest scan");
    }

    @Test
    void aPageOfReferrersThatIsTooLargeHidesNoScan() throws Exception {
        requireScan();
        registry.listUnderTag(digest, ".att", List.of(signedScan(2, "LOW")));

        registry.content.put(
                "referrers/" + digest, "{\"manifests\": [" + "{},".repeat(100_000) + "{}]}");

        assertThat(admit(image, "")).contains("referrers is malformed or too large");
    }

    @Test
    void earlierDailyScansAreNotDownloaded() throws Exception {
        requireScan();
        for (int daysAgo = 20; daysAgo > 0; daysAgo--) {
            scan(daysAgo, "HIGH");
        }
        registry.content.keySet().removeIf(path -> path.startsWith("blobs/"));
        scan(0, "LOW");

        assertThat(admit(image, "")).isEqualTo(pinned);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".att"})
    void theSignedTimeAlsoDecidesAmongTheLastScansUnderATag(String suffix) throws Exception {
        requireScan();
        List<String> scans = new ArrayList<>(Collections.nCopies(20, signedScan(2, "LOW")));
        scans.set(16, signedScan(1, "HIGH"));

        registry.listUnderTag(digest, suffix, scans);

        assertThat(admit(image, "")).contains("CVE-1 (HIGH)");
        assertThat(registry.requests).hasValueLessThan(15);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".att"})
    void aReportThatIsTooLargeCountsOnlyUntilAnotherFollows(String suffix) throws Exception {
        requireScan();
        List<String> scans = List.of(signedScan(1, "LOW"), " ".repeat(17 << 20));

        registry.listUnderTag(digest, suffix, scans);
        assertThat(admit(image, "")).contains("larger than 16 MiB");

        registry.listUnderTag(digest, suffix, scans.reversed());
        assertThat(admit(image, "")).isEqualTo(pinned);
    }

    @Test
    void theScansOfARetiredKeyDoNotCountOnceANewOneHasSigned() throws Exception {
        requireScan();
        for (int i = 0; i < 17; i++) {
            registry.attach(digest, "{}", "2026-01-01T00:00:00Z");
        }
        assertThat(admit(image, "")).contains("the policy's keys have signed 0 of the last 16");

        registry.listUnderTag(digest, ".att", List.of(signedScan(1, "LOW")));
        assertThat(admit(image, "")).isEqualTo(pinned);
    }

    @Test
    void aScanFromTheFutureApprovesNothing() throws Exception {
        requireScan();
        scan(-1, "LOW");
        scan(0, "HIGH");

        assertThat(admit(image, "")).contains("correct the scanner's clock");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Bearer realm='https://HOST/token'",
                "bearer Service = test , REALM='https://HOST/token?account=ci'",
                "Bearer scope='repository:a:pull,push"
                        + " repository:shop/web:pull',realm='https://HOST/token'",
                "Bearer error_description='no \\'token\\', realm=x', realm='https://HOST/to\\ken'",
                "Negotiate YQ==, Basic realm='x', Bearer realm='https://HOST/token', Other"
                        + " realm='y'",
                "Basic realm='Bearer realm=x'"
            })
    void answersAnyFormOfChallenge(String challenge) throws Exception {
        requireLoginAndSignature();
        registry.challenge = challenge.replace('\'', '"');
        assertThat(admit(image, "")).isEqualTo(pinned);

        registry.token = "renewed";
        assertThat(admit(image, "")).isEqualTo(pinned);
    }

    @Test
    void aWrongPasswordIsTriedOnceAndNeverWithoutTls() throws Exception {
        requireLoginAndSignature();
        registry.login = "Basic other";

        assertThat(admit(image, ""))
                .contains("127.0.0.1 denies access", "(credentialsRef has a login");
        assertThat(registry.requests).hasValue(2);

        registry.challenge = registry.challenge.replace("https", "http");
        assertThat(admit(image, "")).contains("is not an https URL");
    }

    @ParameterizedTest
    @CsvSource({
        "302, /storage/DIGEST",
        "303, ../../../../storage/DIGEST",
        "308, //OTHER/storage/DIGEST",
        "307, https://OTHER/v2/shop/web/blobs/DIGEST"
    })
    void followsARedirectAndKeepsCredentialsFromOtherHosts(int status, String location)
            throws Exception {
        requireLoginAndSignature();
        registry.redirect = Optional.of(Map.entry(status, location));

        assertThat(admit(image, "")).isEqualTo(pinned);
        assertThat(registry.sentElsewhere).isSubsetOf("", "Bearer foreign");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v2/shop/web/blobs/DIGEST", "http://OTHER/storage/DIGEST"})
    void aRedirectInACircleOrWithoutTlsFails(String location) throws Exception {
        requireLoginAndSignature();
        registry.redirect = Optional.of(Map.entry(307, location));

        assertThat(admit(image, "")).contains("redirects too often, or to plain HTTP");
    }

    @Test
    void aHugeManifestIsNotRead() {
        policy("pin", "");
        registry.content.put("manifests/1", " ".repeat(5 << 20));

        assertThat(admit(image, "")).contains("cannot be checked in its registry");
    }

    @Test
    void aPolicyThatReportsNeitherPinsNorDenies() {
        policy("trial", ", 'mode': 'Report'");
        Map<String, String> audit = new HashMap<>();
        assertThat(admit(image, "")).isEqualTo(image);
        assertThat(AuditAnnotations.sendTo(audit::put, () -> admit("nginx", "")))
                .isEqualTo("nginx");
        assertThat(audit.toString()).contains("image nginx is in none");
    }

    @Test
    void anOverrideMayChooseAMirrorButNoOtherContent() {
        policy("pin", "");
        registry.close();
        admission.validateCopy(pod(pinned), pod("mirror.example.org/web@" + digest));
        admission.validateCopy(pod(image), pod("mirror.example.org/web:1"));
        for (String template : List.of(pinned, "busybox")) {
            assertThatThrownBy(() -> admission.validateCopy(pod(template), pod(image)))
                    .hasMessageContaining("every member runs the template's digests");
        }
    }

    @Test
    void anOlderWorkloadKeepsItsOverridesButGetsNoNewImages() {
        var previous = Optional.of(new AdmissionPlugin.Copy(pod("old:1"), pod("old:2")));
        policy("pin", "");
        admission.validateChangedCopy(pod("old:1"), () -> previous, pod("old:2"));
        assertThatThrownBy(() ->
                        admission.validateChangedCopy(pod("old:1"), () -> previous, pod("evil:1")))
                .hasMessageContaining("evil:1 has none of them");
        assertThatThrownBy(() ->
                        admission.validateChangedCopy(pod(pinned), () -> previous, pod("old:2")))
                .hasMessageContaining("old:2 has none of them");
    }

    @Test
    void aTrialOfAStoredTemplateNeedsNoRegistry() {
        policy("pin", "");
        registry.close();
        AdmissionRequest trial =
                request(image, "")
                        .withOperation(AdmissionRequest.Operation.CREATE)
                        .withDryRun(true);
        store.write(Write.create(trial.key(), pod(pinned)));

        assertThat(admission.admit(trial).map(Document::wrap)).contains(pod(pinned));
    }

    @Test
    void aDigestThatNoRegistryHasConfirmedOpensNoMirror() {
        policy("pin", "");
        String evil = "@sha256:" + "e".repeat(64);

        assertThat(admit(image + evil, "")).contains("does not exist");
        assertThat(admit("evil" + evil, "busybox" + evil))
                .contains("is in none of the repositories");
        assertThatThrownBy(() -> admission.validateCopy(pod("busybox" + evil), pod("evil" + evil)))
                .hasMessageContaining("has none of them");
    }

    @Test
    void neitherAPastRevisionNorAKnownDigestAdmitsAnUnlistedImage() {
        policy("pin", "");
        Document revision =
                pod("old:1")
                        .edit(root ->
                                root.withObject("/metadata/labels")
                                        .put(RolloutHistory.LABEL, "true"));

        assertThatThrownBy(
                        () -> admission.admit(request("old:1", "").withOldObject(revision::node)))
                .hasMessageContaining("is in none of the repositories");
        assertThat(admit("evil@" + digest, pinned)).contains("is in none of the repositories");
    }

    @Test
    void findsTheImagesOfCustomKindsAndVolumes() {
        assertThat(
                        ImageField.imagesIn(
                                json("{'spec': {'workers': [{'initContainers': [{'image': 'a'}],"
                                                + " 'volumes': [{'image': {'reference': 'b'}}]}]},"
                                                + " 'status': {'containers': [{'image': 'c'}]}}")
                                        .node()))
                .containsExactly("a", "b");
    }

    private static AdmissionRequest request(String written, String old) {
        ServedKind pods = KINDS.byType(ResourceType.PODS).orElseThrow();
        return new AdmissionRequest(
                AdmissionRequest.Operation.UPDATE,
                KindConversion.of(pods),
                "",
                new ResourceKey(ResourceType.PODS, Namespace.of("shop"), "web"),
                UserIdentity.administrator("root"),
                false,
                NullNode::getInstance,
                pod(written)::node,
                pod(old)::node);
    }

    /** Returns the stored image, or the error. */
    private String admit(String written, String old) {
        try {
            return admission
                    .admit(request(written, old))
                    .map(changed -> changed.at("/spec/containers/0/image").asText())
                    .orElse(written);
        } catch (ApiException e) {
            return e.status().message();
        }
    }

    private void policy(String name, String fields) {
        store.write(
                Write.create(
                        ResourceKey.of(ResourceType.IMAGE_POLICIES, name),
                        json(
                                "{'metadata': {'name': '%s'}, 'spec': {'repositories': ['%s/shop'], 'exempt': ['docker.io/library/busybox'], 'caBundle': '%s'%s}}"
                                        .formatted(
                                                name,
                                                registry.host,
                                                Base64Text.encode(
                                                        registry.authority.certificatePem()),
                                                fields))));
    }

    private void requireScan() {
        policy("scanned", ", 'scan': {'keys': [%s], 'maxSeverity': 'MEDIUM'}".formatted(pem(key)));
    }

    /** Signs the image, and requires that in a policy with a login. */
    private void requireLoginAndSignature() throws GeneralSecurityException {
        String pair = Base64Text.encode("ci:secret");
        registry.login = "Basic " + pair;
        registry.attach(digest, key.getPrivate(), statement(SIGNATURE, digest, "{}"));
        String config =
                Base64Text.encode(
                        "{\"auths\": {\"%s\": {\"auth\": \"%s\"}}}".formatted(registry.host, pair));
        store.write(
                Write.create(
                        new ResourceKey(ResourceType.SECRETS, Namespace.of("shop"), "login"),
                        json("{'data': {'.dockerconfigjson': '%s'}}".formatted(config))));
        policy(
                "signed",
                ", 'credentialsRef': {'namespace': 'shop', 'name': 'login'}, 'signature': {'keys': [%s]}"
                        .formatted(pem(key)));
    }

    private void scan(int daysAgo, String severity) throws GeneralSecurityException {
        registry.attach(
                digest,
                signedScan(daysAgo, severity),
                NOW.minus(Duration.ofDays(daysAgo)).toString());
    }

    private String signedScan(int daysAgo, String severity) throws GeneralSecurityException {
        String report =
                """
                {'metadata': {'scanFinishedOn': '%s'}, 'scanner': {'result': {'SchemaVersion': 2,
                 'Results': [{'Vulnerabilities': [{'VulnerabilityID': 'CVE-1', 'Severity': '%s'}]}]}}}
                """
                        .formatted(NOW.minus(Duration.ofDays(daysAgo)), severity);
        return FakeRegistry.bundle(key.getPrivate(), statement(SCAN, digest, report));
    }

    private static String statement(String type, String subject, String predicate) {
        return "{'predicateType': '%s', 'subject': [{'digest': {'sha256': '%s'}}], 'predicate': %s}"
                .formatted(type, subject.replace("sha256:", ""), predicate);
    }

    private static Document pod(String image) {
        return json(
                "{'metadata': {'namespace': 'shop'}, 'spec': {'containers': [{'image': '%s'}]}}"
                        .formatted(image));
    }

    private static KeyPair newKey(String algorithm, int bits) throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private static String pem(KeyPair pair) {
        return "'-----BEGIN PUBLIC KEY-----\\n%s\\n-----END PUBLIC KEY-----'"
                .formatted(Base64.getEncoder().encodeToString(pair.getPublic().getEncoded()));
    }

    private static Document json(String text) {
        return Document.parse(text.replace('\'', '"'));
    }
}

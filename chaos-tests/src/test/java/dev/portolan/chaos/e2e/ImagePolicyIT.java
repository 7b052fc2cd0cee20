package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.object.Base64Text;

import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Admits images from a real registry with a password, as cosign 2 and 3 sign them and trivy scans
 * them.
 */
@EndToEnd
@Tag("long")
class ImagePolicyIT {
    private static final String REGISTRY = "172.31.240.1:15000";
    private static final String LOGIN = "ci:secret";

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;
    @AutoClose private LabPrograms programs;
    private Process registry;

    ImagePolicyIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "images");
        control = namespace.control();
    }

    @BeforeAll
    void startRegistry(@TempDir Path directory) throws IOException {
        programs =
                new LabPrograms(federation, directory, "SSL_CERT_FILE=ca.crt", "COSIGN_PASSWORD=");
        String authority = programs.issueCertificate("172.31.240.1");
        programs.write(
                "htpasswd",
                "ci:" + OpenBSDBCrypt.generate("secret".toCharArray(), new byte[16], 4));
        programs.write(
                "registry.yaml",
                """
                version: 0.1
                storage: {filesystem: {rootdirectory: blobs}}
                auth: {htpasswd: {realm: test, path: htpasswd}}
                http: {addr: "%s", tls: {certificate: tls.crt, key: tls.key}}
                """
                        .formatted(REGISTRY));
        registry = programs.start("docker-registry serve registry.yaml");
        programs.run("crane auth login -u ci -p secret " + REGISTRY);
        programs.run("cosign generate-key-pair");
        programs.run("cosign generate-key-pair --output-key-prefix stranger");
        TrivyDatabase.writeTo(directory.resolve(".cache/trivy/db"));
        ctr("alpha", "push", REGISTRY + "/base:1", "docker.io/library/busybox:1");

        control.run(
                "create",
                "secret",
                "docker-registry",
                "registry",
                "--docker-server=" + REGISTRY,
                "--docker-username=ci",
                "--docker-password=secret");
        control.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: ImagePolicy
                metadata: {name: %1$s}
                spec:
                  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %1$s}}
                  repositories: ["%2$s"]
                  caBundle: %3$s
                  credentialsRef: {namespace: %1$s, name: registry}
                  signature: {keys: [%4$s]}
                  scan: {keys: [%4$s], maxSeverity: MEDIUM}
                """
                        .formatted(
                                namespace.name(),
                                REGISTRY,
                                Base64Text.encode(authority),
                                TextNode.valueOf(
                                        Files.readString(directory.resolve("cosign.pub")))));
    }

    @AfterAll
    void cleanUp() {
        assertThat(
                        control.attempt(
                                        "patch",
                                        "imagepolicy",
                                        namespace.name(),
                                        "--type=merge",
                                        "-p",
                                        "spec: {namespaceSelector: {matchLabels: {typo: x}}}")
                                .err())
                .contains("selects no namespace yet");
        assertThat(control.attempt("delete", "imagepolicy", namespace.name()).err())
                .contains("mode: Report keeps them");
        namespace.delete();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cosign", "cosign-2"})
    void onlyASignedAndCleanImagePasses(String cosign) throws IOException {
        String good = push(cosign + ":good", "1.2.4");
        String bad = push(cosign + ":bad", "1.2.3");
        sign(cosign, "sign", "stranger", good);
        String cleanReport = attest(cosign, good);
        assertThat(tryImage(good).err()).contains("none of the policy's keys has signed");
        sign(cosign, "sign", "cosign", good);
        assertThat(tryImage(good).success()).isEqualTo(good + "@" + digestOf(good));

        // A forger attaches the good image's signature to the bad one.
        String suffix = cosign.equals("cosign") ? "" : ".sig";
        programs.run(
                "crane tag %s/%s:%s %s"
                        .formatted(
                                REGISTRY,
                                cosign,
                                digestOf(good).replace(':', '-') + suffix,
                                digestOf(bad).replace(':', '-') + suffix));
        assertThat(tryImage(bad).err()).contains("none of the policy's keys has signed");
        sign(cosign, "sign", "cosign", bad);
        assertThat(tryImage(bad).err()).contains("has attested a scan");

        attest(cosign, bad);
        // An earlier, clean report is attached last.
        sign(cosign, "attest --type vuln --predicate " + cleanReport, "cosign", bad);
        assertThat(tryImage(bad).err())
                .contains("above MEDIUM: " + TrivyDatabase.ADVISORY + " (HIGH)");
        assertThat(tryImage(bad + "-typo").err()).contains("does not exist");
    }

    @Test
    void aPinnedWorkloadScalesAndFailsOverWhileTheRegistryHangs() throws IOException {
        String image = push("web:1", "1.2.5");
        sign("cosign", "sign", "cosign", image);
        attest("cosign", image);
        String digest = digestOf(image);
        List.of("alpha", "beta")
                .forEach(member -> ctr(member, "pull", REGISTRY + "/web@" + digest));
        String rules = TestNamespace.withFailover(TestNamespace.ALPHA_THEN_BETA, 0);
        namespace.applyPolicy("web", rules, "apps/v1 Deployment");
        control.apply(
                TestNamespace.overrideManifest(
                        "web",
                        "{name: where, env: [{name: MEMBER, valueExpression: cluster.name}]}",
                        "apps/v1 Deployment"));
        String manifest =
                TestNamespace.withPods(
                                "---\n"
                                        + "{apiVersion: apps/v1, kind: Deployment, metadata: {name:"
                                        + " web}, spec: {PODS(web)}}")
                        .replace("busybox:1", image);
        control.apply(manifest);
        control.run("rollout", "status", "deployment/web");
        push("web:1", "1.2.6");
        assertThat(
                        control.attemptWithInput(
                                        TestNamespace.overrideManifest(
                                                "web",
                                                "{name: other, images: [{tag: '2'}]}",
                                                "apps/v1 Deployment"),
                                        "apply",
                                        "-f",
                                        "-")
                                .err())
                .contains("every member runs the template's digests");
        assertThat(
                        control.attempt(
                                        "debug",
                                        control.run("get", "pods", "-o", "name"),
                                        "--image=busybox:1")
                                .err())
                .contains("is in none of the repositories");

        programs.run("kill -STOP " + registry.pid());
        MemberFault.PARTITION.inject(federation, "alpha");
        try {
            control.apply(manifest);
            control.run("scale", "deployment/web", "--replicas=2");
            assertThat(tryImage(image).err())
                    .contains("cannot be checked in its registry: no response within");
            eventually(() ->
                    assertThat(
                                    namespace
                                            .member("beta")
                                            .field(
                                                    "deployment/web",
                                                    "{.status.readyReplicas} {.spec..image}"))
                            .isEqualTo("2 " + image + "@" + digest));
        } finally {
            programs.run("kill -CONT " + registry.pid());
            MemberFault.PARTITION.repair(federation, "alpha");
        }
    }

    /** Pushes busybox with the package list of an Alpine that has a version of musl. */
    private String push(String name, String musl) throws IOException {
        programs.write("root/etc/alpine-release", "3.18.0\n");
        programs.write("root/lib/apk/db/installed", "P:musl\nV:" + musl + "-r0\no:musl\n\n");
        programs.run("tar -C root -cf layer.tar etc lib/apk");
        programs.run(
                "crane append -b %1$s/base:1 -f layer.tar -t %1$s/%2$s".formatted(REGISTRY, name));
        return REGISTRY + "/" + name;
    }

    /** Scans an image, attests the report, and returns the name of its file. */
    private String attest(String cosign, String image) {
        String report = digestOf(image) + ".json";
        programs.run(
                "trivy image --skip-db-update --skip-version-check --disable-telemetry --image-src"
                        + " remote --scanners vuln --format cosign-vuln -o "
                        + report
                        + " "
                        + image);
        sign(cosign, "attest --type vuln --predicate " + report, "cosign", image);
        return report;
    }

    private void sign(String cosign, String command, String key, String image) {
        programs.run(
                "%s %s -y --key %s.key --tlog-upload=false %s"
                                .formatted(cosign, command, key, image)
                        + (cosign.equals("cosign") ? " --use-signing-config=false" : ""));
    }

    private String digestOf(String image) {
        return programs.run("crane digest " + image);
    }

    private CommandResult tryImage(String image) {
        return control.attempt(
                "create",
                "job",
                "trial",
                "--image=" + image,
                "--dry-run=server",
                "-o",
                "jsonpath={.spec..image}");
    }

    private void ctr(String member, String verb, String... images) {
        federation.lab(
                "exec",
                member,
                "sh",
                "-c",
                "ctr -n k8s.io images %s -k -u %s %s"
                        .formatted(verb, LOGIN, String.join(" ", images)));
    }
}

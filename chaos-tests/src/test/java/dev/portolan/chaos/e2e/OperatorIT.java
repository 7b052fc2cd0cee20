package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;

import io.javaoperatorsdk.operator.Operator;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Installs the {@link PoolOperator} through the federation in alpha and beta, and fails its
 * workload over. The operator runs in Portolan's image, and gets its code from a Secret.
 */
@EndToEnd
@Tag("long")
class OperatorIT {
    private static final String KIND = "pools.operator.example.com";
    private static final String STORED = "pools.v1.operator.example.com/work";
    private static final String POOL =
            "---\n"
                + "{apiVersion: operator.example.com/v2, kind: Pool, metadata: {name: %s}, spec:"
                + " {workers: %d}}";
    private static final List<String> MEMBERS = List.of("alpha", "beta");
    private static final String IN_BOTH = "clusterAffinity: {clusterNames: [alpha, beta]}, ";

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    OperatorIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "operator");
        control = namespace.control();
    }

    @BeforeAll
    void install(@TempDir Path files) throws Exception {
        for (String member : MEMBERS) {
            namespace.member(member).apply(manifest("pool-permissions.yaml"));
        }
        writeCodeAndCertificates(files);
        control.run("create", "secret", "generic", "operator", "--from-file=" + files);
        control.apply(manifest("pool-operator.yaml"));
        namespace.applyPolicy(
                "operator", IN_BOTH + "replicas: {mode: Duplicate}", "apps/v1 Deployment");
        namespace.applyPolicy(
                "pools",
                TestNamespace.withFailover(IN_BOTH + TestNamespace.EVENLY, 0),
                "operator.example.com/v2 Pool");
        eventually(() ->
                assertThat(MEMBERS)
                        .allSatisfy(member ->
                                assertThat(
                                                namespace
                                                        .member(member)
                                                        .field(
                                                                "deployment/operator",
                                                                "{.status.readyReplicas}"))
                                        .as(() ->
                                                namespace
                                                        .member(member)
                                                        .attempt(
                                                                "logs",
                                                                "deployment/operator",
                                                                "--tail=40")
                                                        .toString())
                                        .isEqualTo("1")));
    }

    @AfterAll
    void uninstall() {
        control.run(
                "delete",
                "clusterplacementpolicy,resourceinterpreter,crd",
                KIND,
                "--ignore-not-found");
        // The operator must still run to remove its finalizers.
        namespace.inMembers(
                "delete", "crd,clusterrole,clusterrolebinding", KIND, "--ignore-not-found");
        namespace.inMembers("delete", "clusterrole/portolan:" + KIND, "--ignore-not-found");
        namespace.delete();
    }

    @Test
    void aWorkloadAndItsConversionWebhookSurviveTheLossOfAMember() {
        eventually(() -> control.apply(POOL.formatted("work", 2)));
        awaitReady(2, "alpha 10m, beta 10m");
        assertThat(control.field(STORED, "{.spec.size}")).isEqualTo("2");
        // The member's own conversion needs the injected certificate.
        assertThat(namespace.member("beta").field("pool/work", "{.spec.workers}")).isEqualTo("1");
        assertThat(control.run("get", "pods", "-l=pool=work", "-o=name").lines()).hasSize(2);

        federation.lab("cut", "alpha");
        try {
            awaitReady(2, "beta 20m");
            control.apply(POOL.formatted("work", 3));
            awaitReady(3, "beta 30m");
        } finally {
            federation.lab("heal", "alpha");
            federation.awaitHealthy();
        }

        control.run("delete", "pool/work");
        eventually(() ->
                assertThat(namespace.inMembers("get", "pods", "-l=pool=work", "-o=name"))
                        .isEmpty());
    }

    @Test
    void aRunningWorkloadIsAdoptedWhereItIs() {
        LabKubectl beta = namespace.member("beta");
        String manifest = POOL.formatted("local", 2);
        eventually(() -> beta.apply(manifest));
        beta.run("annotate", "pool/local", "portolan.dev/adopt=true");
        eventually(() ->
                assertThat(
                                control.get("membercluster/beta")
                                        .text(
                                                "status",
                                                "adoptable",
                                                namespace.name() + "/local-pool"))
                        .isEqualTo("2"));

        namespace.applyPolicy(
                "local",
                "priority: 1, " + IN_BOTH + "replicas: {mode: Divide}",
                "operator.example.com/v2 Pool/local");
        control.apply(manifest);

        eventually(() -> assertThat(observed("local")).isEqualTo("beta 20m"));
        control.run("delete", "pool/local");
    }

    private void awaitReady(int replicas, String observed) {
        eventually(() -> {
            assertThat(observed("work")).isEqualTo(observed);
            Document pool = control.get(STORED);
            assertThat(pool.at("status", "readyReplicas").asInt()).isEqualTo(replicas);
            assertThat(pool.text("status", "observedGeneration"))
                    .isEqualTo(pool.text("metadata", "generation"));
        });
    }

    /** Returns the members of a pool, and the requests of the pods that count for it in each. */
    private String observed(String pool) {
        Placement placement = Placement.read(control.get("placement/" + pool + "-pool"));
        return placement.status().clusters().stream()
                .filter(status ->
                        placement.spec().clusters().stream()
                                .anyMatch(share -> share.cluster().equals(status.cluster())))
                .map(status ->
                        status.cluster() + " " + status.observed().toResourceList().get("cpu"))
                .collect(Collectors.joining(", "));
    }

    private void writeCodeAndCertificates(Path files) throws Exception {
        Files.copy(
                Path.of(Operator.class.getProtectionDomain().getCodeSource().getLocation().toURI()),
                files.resolve("sdk.jar"));
        try (var jar = new ZipOutputStream(Files.newOutputStream(files.resolve("operator.jar")))) {
            for (Class<?> type : PoolOperator.class.getNestMembers()) {
                String name = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new ZipEntry(name));
                Resources.copy(Resources.getResource(name), jar);
            }
        }
        var authority = CertificateAuthority.inMemory("operator", InstantSource.system());
        IssuedCertificate server =
                authority.issueServer(List.of("operator." + namespace.name() + ".svc"));
        Files.writeString(files.resolve("ca.crt"), authority.certificatePem());
        Files.writeString(files.resolve("tls.crt"), server.certificatePem());
        Files.writeString(files.resolve("tls.key"), server.privateKeyPem());
    }

    private String manifest(String name) throws IOException {
        return Resources.toString(Resources.getResource(OperatorIT.class, name), UTF_8)
                .replace("NAMESPACE", namespace.name())
                .replace("IMAGE", LabFederation.IMAGE);
    }
}

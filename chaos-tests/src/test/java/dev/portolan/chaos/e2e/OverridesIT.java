package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the example of docs/guides/overrides.md on real clusters. */
@EndToEnd
@Tag("long")
class OverridesIT {
    private static final String IMAGE = "{.spec.template.spec.containers[0].image}";

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    @TempDir Path directory;

    OverridesIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "overrides");
        control = namespace.control();
    }

    @AfterAll
    void cleanUp() {
        namespace.delete();
        control.run("label", "memberclusters", "--all", "area-");
    }

    @Test
    void overridesReachRealMembersAsTheDiffPredictsAndABadOneChangesNothing() throws IOException {
        String example =
                Files.readString(Path.of("../deploy/examples/overrides.yaml"))
                        .replace("news", namespace.name());
        control.run("label", "membercluster", "alpha", "area=eu");
        control.apply(example);
        control.run("rollout", "status", "deployment/web", "--timeout=90s");

        assertThat(
                        namespace
                                .member("alpha")
                                .exec("deployment/web", "echo $MEMBER $currency $CONSENT_KEY"))
                .contains("alpha EUR example-key");
        assertThat(
                        namespace
                                .member("beta")
                                .exec("deployment/web", "echo $MEMBER $currency $CONSENT_KEY."))
                .contains("beta USD .");
        assertThat(namespace.member("alpha").field("deployment/web", IMAGE))
                .isEqualTo("docker.io/library/busybox:1");
        assertThat(namespace.member("beta").attempt("get", "secret/consent").err())
                .contains("NotFound");
        assertThat(diff(example).out()).isEqualToIgnoringNewLines("No member would change.");

        String changed =
                example.replace(
                                "gdpr}}\n",
                                """
                                gdpr}}
                                    - name: verbose
                                      clusters: {clusterNames: [beta]}
                                      env: [{name: VERBOSE, value: "yes"}]
                                    - name: tier
                                      clusters: {labelSelector: {matchLabels: {area: us}}}
                                      env: [{name: TIER, valueExpression: cluster.labels.tier}]
                                """)
                        + "  clusterAffinity: {exclude: [gamma]}\n";
        applyAsPredicted(changed);
        aRefusedCopyNamesItsRules(changed);
        aBadOverrideChangesNothing(changed);
    }

    private void applyAsPredicted(String manifests) throws IOException {
        CommandResult diff = diff(manifests);
        assertThat(diff.exitCode()).as(diff.err()).isOne();
        assertThat(diff.out()).contains("+        - name: VERBOSE", "/web in gamma (removed)");
        String alphaShare = diff.out().contains("-> alpha=2") ? "2" : "1";
        assertThat(diff.out()).contains("-> alpha=" + alphaShare);

        control.apply(manifests);

        eventually(() -> {
            assertThat(namespace.member("gamma").attempt("get", "deployment/web").err())
                    .contains("NotFound");
            assertThat(namespace.member("alpha").field("deployment/web", "{.spec.replicas}"))
                    .isEqualTo(alphaShare);
        });
        control.run("rollout", "status", "deployment/web", "--timeout=90s");
        eventually(() ->
                assertThat(namespace.member("beta").exec("deployment/web", "echo $VERBOSE"))
                        .contains("yes"));
        assertThat(diff(manifests).out()).isEqualToIgnoringNewLines("No member would change.");
    }

    private void aRefusedCopyNamesItsRules(String manifests) {
        control.run(
                "patch",
                "overridepolicy/web",
                "--type=json",
                "-p",
                """
                [{"op": "add", "path": "/spec/overrides/-", "value": {
                  "name": "selector", "clusters": {"clusterNames": ["beta"]}, "jsonPatch": [
                   {"op": "add", "path": "/spec/selector/matchLabels/z", "value": "z"},
                   {"op": "add", "path": "/spec/template/metadata/labels/z", "value": "z"}]}}]
                """);
        eventually(() ->
                assertThat(
                                control.field(
                                        "placement/web-deployment",
                                        "{.status.conditions[?(@.type=='Applied')].message}"))
                        .contains("beta", "with the overrides", "selector)"));
        control.apply(manifests);
    }

    private void aBadOverrideChangesNothing(String manifests) throws IOException {
        LabKubectl beta = namespace.member("beta");
        String generation = beta.field("deployment/web", "{.metadata.generation}");
        Path broken = write(manifests.replace("/data/currency", "/data/missing"));
        assertThat(control.attempt("apply", "-f", broken.toString()).err())
                .contains("override \"OverridePolicy/settings/euro\" fails for member alpha");

        control.run("label", "membercluster", "beta", "area=us");

        String message = "override \"OverridePolicy/web/tier\" fails for member beta";
        eventually(() -> {
            assertThat(
                            control.field(
                                    "placement/web-deployment",
                                    "{.status.conditions[?(@.reason=='OverrideFailed')].message}"))
                    .contains(message);
            assertThat(namespace.events("web", "OverrideFailed").toString()).contains(message);
        });
        assertThat(beta.field("deployment/web", "{.metadata.generation}")).isEqualTo(generation);
        assertThat(beta.exec("deployment/web", "echo $MEMBER")).contains("beta");

        String pods = beta.field("deployment/web", "{.spec.template}");
        control.run("scale", "deployment/web", "--replicas=0");
        eventually(
                () -> assertThat(beta.field("deployment/web", "{.spec.replicas}")).isEqualTo("0"));
        assertThat(beta.field("deployment/web", "{.spec.template}")).isEqualTo(pods);
    }

    private CommandResult diff(String manifests) throws IOException {
        return federation.portolan("diff", "-f", write(manifests).toString());
    }

    private Path write(String manifests) throws IOException {
        return Files.writeString(directory.resolve("manifests.yaml"), manifests);
    }
}

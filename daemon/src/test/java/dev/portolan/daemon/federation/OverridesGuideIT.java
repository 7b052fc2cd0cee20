package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.daemon.Portolan;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Namespace;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Follows docs/guides/overrides.md with kubectl and {@code portolan diff}. */
@Tag("slow")
class OverridesGuideIT {
    @TempDir Path home;

    private KubectlFederation federation;
    private String example;
    private String european;
    private String other;

    @Test
    void overridesReachTheMembersAsTheDiffPredicts() throws Exception {
        example = Files.readString(Path.of("../deploy/examples/overrides.yaml"));
        try (var started = KubectlFederation.start(2, 183, home)) {
            federation = started;
            List<String> members =
                    started.federation().members().stream()
                            .map(member -> member.name().value())
                            .toList();
            european = members.get(0);
            other = members.get(1);
            federation.run("label", "membercluster", european, "area=eu");

            predictsAndAppliesTheExample();
            predictsChanges();
            showsATenantOnlyWhatItMayRead();
            reportsAnOverrideThatFailsLater();
            predictsThatCopiesAreKept();
        }
    }

    private void predictsAndAppliesTheExample() throws Exception {
        assertThat(diff(1, example))
                .contains(
                        "--- ConfigMap news/settings in " + european + " (absent)",
                        "+  currency: EUR",
                        "+  currency: USD",
                        "+        image: docker.io/library/busybox:1",
                        "+          value: " + other,
                        "+++ Secret news/consent in " + european,
                        "Replicas of Deployment news/web")
                .doesNotContain("example-key", "ZXhhbXBsZS1rZXk");
        assertThat(federation.kubectl().run("get", "namespace", "news").err()).contains("NotFound");

        federation.apply(example);
        federation.run("-n", "news", "rollout", "status", "deployment/web", "--timeout=60s");

        assertThat(
                        federation.run(
                                "-n",
                                "news",
                                "get",
                                "pods",
                                "-o",
                                "jsonpath={..image} {..env[0].value}"))
                .contains("docker.io/library/busybox:1", european, other);
        assertThat(diff(0, example)).isEqualToIgnoringNewLines("No member would change.");
    }

    private void predictsChanges() throws Exception {
        assertThat(diff(1, example.replace("value: EUR", "value: CHF")))
                .isEqualTo(
                        """
                        --- ConfigMap news/settings in %1$s
                        +++ ConfigMap news/settings in %1$s
                        @@ -1,6 +1,6 @@
                         apiVersion: v1
                         data:
                        -  currency: EUR
                        +  currency: CHF
                         kind: ConfigMap
                         metadata:
                           annotations:
                        """
                                .formatted(european));
        assertThat(diff(1, example.replace("example-key", "new-key")))
                .contains("-  key: '*** (before)'", "+  key: '*** (after)'");
        assertThat(diff(1, example.replace("terminationGracePeriodSeconds: 0", "")))
                .contains("-      terminationGracePeriodSeconds: 0");
        assertThat(diff(1, withRule("clusterAffinity: {exclude: [" + other + "]}")))
                .contains(
                        "+++ Deployment news/web in " + other + " (removed)",
                        "+  replicas: 3",
                        "-> " + european + "=3");
        assertThat(
                        diff(
                                1,
                                withRule("propagation: {suspend: true}")
                                        .replace("busybox:1", "busybox:2")))
                .contains("+        image: busybox:2", "Note: Deployment news/web would wait");
        assertThat(
                        diff(
                                1,
                                withRule(
                                                "rollout: {waves: [{name: canary, clusters:"
                                                        + " {clusterNames: ["
                                                        + other
                                                        + "]}}]}")
                                        .replace("busybox:1", "busybox:2")))
                .contains(
                        "+        image: docker.io/library/busybox:2",
                        "Note: PlacementPolicy news/web rolls changes out in waves");
        assertThat(diff(7, example.replace("/data/currency", "/data/missing")))
                .contains("override \"OverridePolicy/settings/euro\" fails for member " + european);
    }

    private void showsATenantOnlyWhatItMayRead() throws Exception {
        federation.run("-n", "news", "create", "serviceaccount", "ci");
        federation.run(
                "-n",
                "news",
                "create",
                "role",
                "ci",
                "--verb=get,patch",
                "--resource=deployments,placements");
        federation.run(
                "-n",
                "news",
                "create",
                "rolebinding",
                "ci",
                "--role=ci",
                "--serviceaccount=news:ci");
        Path kubeconfig = home.resolve("tenant");
        Files.writeString(
                kubeconfig,
                Files.readString(federation.federation().kubeconfig())
                        .replace(
                                TestFederation.TOKEN,
                                federation.run("-n", "news", "create", "token", "ci").strip()));
        String[] manifests = example.split("---", -1);

        assertThat(diff(1, manifests[3].replace("envFrom:", "#"), kubeconfig))
                .contains("-        - configMapRef:", "Objects that you may not read are not shown")
                .doesNotContain("currency");
        assertThat(diff(7, manifests[1], kubeconfig)).contains("cannot patch");
        assertThat(
                        diff(
                                7,
                                "{apiVersion: types.kubefed.io/v1beta1, kind: FederatedConfigMap,"
                                        + " metadata: {name: a, namespace: news}, spec: {}}"))
                .contains("cannot predict the effect of a changed FederatedConfigMap");
    }

    private void reportsAnOverrideThatFailsLater() throws Exception {
        federation.apply(
                example.replace(
                        "gdpr}}\n",
                        """
                        gdpr}}
                            - name: tier
                              clusters: {labelSelector: {matchLabels: {area: us}}}
                              env: [{name: TIER, valueExpression: cluster.labels.tier}]
                        """));
        String message = "override \"OverridePolicy/web/tier\" fails for member " + other;

        federation.run("label", "membercluster", other, "area=us");

        awaitApplied("OverrideFailed", message);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(
                                        federation
                                                .federation()
                                                .warnings(
                                                        Namespace.of("news"),
                                                        "web",
                                                        "OverrideFailed")
                                                .toString())
                                .contains(message));
        assertThat(
                        federation
                                .kubectl()
                                .run(
                                        "-n",
                                        "news",
                                        "rollout",
                                        "status",
                                        "deployment/web",
                                        "--watch=false")
                                .out())
                .contains("Waiting");
        federation.run("label", "membercluster", other, "tier=gold");
        awaitApplied("True", "every cluster");
        federation.run("-n", "news", "rollout", "status", "deployment/web", "--timeout=60s");
    }

    private void predictsThatCopiesAreKept() throws Exception {
        String keeping = withRule("propagation: {onDelete: Keep}");
        federation.apply(keeping);

        assertThat(diff(0, keeping.replace("Deployment, name: web}", "Deployment, name: other}")))
                .contains(
                        "Deployment news/web would stay in " + other,
                        "ConfigMap news/settings would stay in " + european)
                .doesNotContain("(removed)");
        assertThat(diff(1, keeping + "  clusterAffinity: {exclude: [" + other + "]}\n"))
                .contains("+++ Deployment news/web in " + other + " (removed)");
    }

    private void awaitApplied(String... expected) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(
                                        federation.run(
                                                "-n",
                                                "news",
                                                "get",
                                                "placement",
                                                "web-deployment",
                                                "-o",
                                                "jsonpath={.status.conditions[?(@.type=='Applied')]['status','reason','message']}"))
                                .contains(expected));
    }

    private String withRule(String rule) {
        return example + "  " + rule + "\n";
    }

    private String diff(int exitCode, String manifests) throws Exception {
        return diff(exitCode, manifests, federation.federation().kubeconfig());
    }

    private String diff(int exitCode, String manifests, Path kubeconfig) throws Exception {
        Path directory = Files.createDirectories(home.resolve("manifests"));
        Files.writeString(directory.resolve("all.yaml"), manifests);
        var text = new StringWriter();
        var writer = new PrintWriter(text, true);
        int code =
                Portolan.commandLine()
                        .setOut(writer)
                        .setErr(writer)
                        .execute(
                                "diff",
                                "-f",
                                directory.toString(),
                                "--kubeconfig",
                                kubeconfig.toString());
        assertThat(code).as(text.toString()).isEqualTo(exitCode);
        return text.toString();
    }
}

package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.stream.Stream;

/**
 * Propagates the objects of External Secrets. The test plays the operator, which creates the
 * Secret.
 */
@EndToEnd
@Tag("long")
class ExternalSecretsIT {
    private static final Map<String, String> CRDS =
            Map.of(
                    "secretstores.external-secrets.io",
                    "SecretStore",
                    "externalsecrets.external-secrets.io",
                    "ExternalSecret");
    private static final String ROLE =
            """
            apiVersion: rbac.authorization.k8s.io/v1
            kind: ClusterRole
            metadata: {name: external-secrets, labels: {portolan.dev/aggregate-to-member: "true"}}
            rules: [{apiGroups: [external-secrets.io], resources: ["*"], verbs: [get, list, watch, create, patch, delete]}]
            """;

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    ExternalSecretsIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "eso");
        control = namespace.control();
    }

    @AfterAll
    void cleanUp() {
        namespace.delete();
        CRDS.keySet()
                .forEach(name ->
                        everywhere()
                                .forEach(cluster ->
                                        cluster.run("delete", "crd", name, "--ignore-not-found")));
        LabFederation.inEachMember(
                member -> federation.member(member).run("delete", "clusterrole/external-secrets"));
    }

    @Test
    void eachMemberGetsItsSecretWithoutTheControlCluster() {
        LabFederation.inEachMember(member -> federation.member(member).apply(ROLE));
        CRDS.forEach((name, kind) ->
                everywhere()
                        .forEach(cluster ->
                                cluster.attemptWithInput(
                                                ForeignCrds.read(name, "v1", kind, "Namespaced"),
                                                "apply",
                                                "--server-side",
                                                "-f",
                                                "-")
                                        .success()));
        control.apply(
                LabFederation.read(
                        LabFederation.ROOT.resolve("deploy/examples/external-secrets.yaml")));
        namespace.applyPolicy("web", TestNamespace.EVENLY, "apps/v1 Deployment");
        control.apply(
                TestNamespace.withPods(
                                "---\n"
                                        + "{apiVersion: apps/v1, kind: Deployment, metadata: {name:"
                                        + " web}, spec: {replicas: 3, PODS(web)}}")
                        .replace(
                                "name: main,",
                                "name: main, envFrom: [{secretRef: {name: database}}],"));

        LabFederation.inEachMember(name -> {
            LabKubectl member = namespace.member(name);
            eventually(() ->
                    assertThat(member.field("secretstore/vault", "{.spec..mountPath}"))
                            .isEqualTo("kubernetes-" + name));
            eventually(() -> member.get("externalsecret/database"));
            Document external = member.get("externalsecret/database");
            // The operator copies the labels and annotations of the ExternalSecret, Portolan's too.
            member.apply(
                    """
                    apiVersion: v1
                    kind: Secret
                    metadata:
                      name: database
                      labels: %s
                      annotations: %s
                      ownerReferences: [{apiVersion: external-secrets.io/v1, kind: ExternalSecret, name: database, uid: %s, controller: true}]
                    stringData: {password: from-vault}
                    """
                            .formatted(
                                    external.at("metadata", "labels"),
                                    external.at("metadata", "annotations"),
                                    external.uid()));
            eventually(() ->
                    assertThat(member.exec("deployment/web", "echo $password"))
                            .isEqualTo("from-vault"));
        });

        control.run("rollout", "status", "deployment/web");
        assertThat(control.run("get", "secrets", "-o", "name")).isEmpty();
        assertThat(namespace.inMembers("get", "secret/database", "-o", "name")).hasSize(3);
    }

    private Stream<LabKubectl> everywhere() {
        return Stream.concat(
                Stream.of(control), LabFederation.MEMBERS.stream().map(federation::member));
    }
}

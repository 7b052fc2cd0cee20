package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** Tests everyday changes whose effect in a member must be that on a single cluster. */
@EndToEnd
@Tag("long")
class SameAsOneClusterIT {
    private static final String[] WORKLOADS = {"apps/v1 Deployment", "apps/v1 StatefulSet"};
    private static final String UIDS = "jsonpath={range .items[*]}{.metadata.uid}{'\\n'}{end}";

    private final LabFederation federation;

    SameAsOneClusterIT(LabFederation federation) {
        this.federation = federation;
    }

    /** Returns a workload whose pods read a ConfigMap. They become ready only with {@code v1}. */
    private static String workload(String kind, String configMap, String fields) {
        return """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: %2$s}
        data: {VERSION: %2$s}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web}
        spec: {clusterIP: None, selector: {app: web}}
        ---
        apiVersion: apps/v1
        kind: %1$s
        metadata: {name: web}
        spec:
          %3$s
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              terminationGracePeriodSeconds: 0
              containers:
                - name: main
                  image: "busybox:1"
                  command: [sleep, "9999"]
                  envFrom: [{configMapRef: {name: %2$s}}]
                  readinessProbe: {periodSeconds: 1, exec: {command: [sh, -c, "test $VERSION = v1"]}}
        """
                .formatted(kind, configMap, fields);
    }

    @ParameterizedTest
    @CsvSource({
        "Deployment, replicas: 1",
        "StatefulSet, updateStrategy: {rollingUpdate: {partition: 1}}"
    })
    void anOldPodReturnsWithItsOldConfigMap(String kind, String fields) {
        String object = kind + "/web";
        try (var twins = TwinClusters.create(federation, WORKLOADS)) {
            twins.apply(workload(kind, "v1", fields));
            twins.awaitReady(object);
            twins.apply(workload(kind, "v2", fields));
            twins.awaitSame(object);

            twins.inClusters(cluster -> cluster.run("delete", "pods", "--all"));

            twins.inClusters(cluster ->
                    eventually(() ->
                            assertThat(cluster.field("pods", "{..containerStatuses[*].ready}"))
                                    .contains("true")));
            twins.awaitSame("configmap/v1");
            twins.run("delete " + object, "");
            eventually(() ->
                    assertThat(twins.member().run("get", "configmaps,services", "-o", "name"))
                            .isEqualTo("configmap/kube-root-ca.crt"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Deployment, apply, strategy: {type: Recreate}",
        "StatefulSet, replace, updateStrategy: {type: OnDelete}",
        "StatefulSet, replace --force, serviceName: other"
    })
    void aChangeThatContradictsADefaultArrives(String kind, String verb, String fields) {
        try (var twins = TwinClusters.create(federation, WORKLOADS)) {
            twins.apply(workload(kind, "v1", ""));
            twins.awaitSame(kind + "/web");

            twins.run(verb + " -f -", workload(kind, "v1", fields));

            twins.awaitSame(kind + "/web");
            assertThat(twins.direct().field(kind + "/web", "{.spec}"))
                    .containsPattern("Recreate|OnDelete|other");
        }
    }

    @Test
    void aValueThatTheMemberFillsStays() {
        String secret =
                "---\n"
                    + "{apiVersion: v1, kind: Secret, metadata: {name: tls}, stringData: {key: '',"
                    + " other: x}}";
        try (var twins = TwinClusters.create(federation, "v1 Secret")) {
            twins.apply(secret);
            twins.awaitSame("secret/tls");

            twins.inClusters(cluster ->
                    cluster.run(
                            "patch", "secret/tls", "-p", "{\"stringData\":{\"key\":\"filled\"}}"));

            eventually(() ->
                    assertThat(twins.namespace().events("tls", "FilledByMember"))
                            .singleElement()
                            .asString()
                            .contains("alpha", "data.key"));
            twins.run("patch secret/tls -p {\"data\":{\"other\":\"\"}}", "");
            twins.awaitSame("secret/tls");

            twins.namespace().control().run("delete", "placementpolicy/all");
            eventually(
                    () -> assertThat(twins.namespace().events("tls", "NotSelected")).isNotEmpty());
            twins.awaitSame("secret/tls");
            twins.run("delete secret/tls", "");
            twins.awaitSame("secret/tls");
        }
    }

    @Test
    void aMountedTokenBringsItsServiceAccount() {
        try (var twins = TwinClusters.create(federation, "v1 Pod")) {
            twins.apply(
                    """
                    ---
                    {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}
                    ---
                    {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {terminationGracePeriodSeconds: 0,
                      volumes: [{name: v, secret: {secretName: token}}], containers: [{name: main, image: "busybox:1", command: [sleep, "9999"]}]}}
                    ---
                    {apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token,
                      metadata: {name: token, annotations: {kubernetes.io/service-account.name: robot}}}
                    """);

            twins.inClusters(cluster ->
                    eventually(() ->
                            assertThat(cluster.field("secret/token", "{.data.token}"))
                                    .isNotEmpty()));
        }
    }

    @ParameterizedTest
    @CsvSource({"Deployment, minReadySeconds: 1", "StatefulSet, podManagementPolicy: Parallel"})
    void orphanedPodsStayAndAreAdoptedWhereTheyRun(String kind, String newFields) {
        TestNamespace namespace = TestNamespace.create(federation, "orphan");
        LabKubectl control = namespace.control();
        try {
            namespace.applyPolicy(
                    "all",
                    "replicas: {mode: Divide}, clusterAffinity: {clusterNames: [gamma]}",
                    WORKLOADS);
            control.apply(workload(kind, "v1", ""));
            control.run("rollout", "status", kind + "/web");
            List<String> before =
                    namespace.inMembers("get", "pods,services,configmaps", "-o", UIDS);

            control.run("delete", kind + "/web", "--cascade=orphan");
            eventually(() -> assertThat(namespace.inMembers("get", kind, "-o", "name")).isEmpty());
            namespace.applyPolicy("all", "replicas: {mode: Divide}", WORKLOADS);
            control.apply(workload(kind, "v1", newFields));

            control.run("rollout", "status", kind + "/web");
            assertThat(namespace.inMembers("get", "pods,services,configmaps", "-o", UIDS))
                    .hasSize(4)
                    .isEqualTo(before);
        } finally {
            namespace.delete();
        }
    }
}

package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.Federation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * StatefulSets stay with their volumes when their member is cut off, unless the policy opts out.
 */
@EndToEnd
class PersistentDataIT {
    private static final String NAMESPACE = "persistent-data";

    private final Federation federation;
    private final Kubectl control;

    PersistentDataIT(Federation federation) {
        this.federation = federation;
        this.control = federation.control().in(NAMESPACE);
    }

    @AfterEach
    void deleteNamespace() {
        control.run("delete", "namespace", NAMESPACE, "--wait=false", "--ignore-not-found");
    }

    @Test
    void onlyTheWorkloadThatMayStartEmptyFailsOver() {
        control.run("create", "namespace", NAMESPACE);
        control.apply(
                protection()
                        + statefulSet("protected", "")
                        + statefulSet("plain", "")
                        + statefulSet("cache", "volumeAffinity: None"));
        Kubectl alpha = federation.member("alpha").in(NAMESPACE);
        eventually(() -> alpha.exec("pod/protected-0", "echo order > /data/log"));
        eventually(() -> assertThat(condition("Protected")).isEqualTo("False NoVolumeAgent"));

        federation.lab("cut", "alpha");
        try {
            Kubectl beta = federation.member("beta").in(NAMESPACE);
            eventually(() ->
                    assertThat(beta.field("statefulsets", "{.items[*].metadata.name}"))
                            .isEqualTo("cache"));
            for (String name : List.of("protected", "plain")) {
                eventually(() ->
                        assertThat(
                                        control.field(
                                                "placement/" + name + "-statefulset",
                                                "{.spec.clusters[*].cluster} {.status.unplaced}"))
                                .isEqualTo("alpha 1"));
            }
            assertThat(condition("Fenced")).isEqualTo("False NotEnforced");
        } finally {
            federation.lab("heal", "alpha");
            control.run("wait", "--for=condition=Ready", "membercluster/alpha", "--timeout=120s");
            control.run("delete", "replicationpolicy", NAMESPACE);
        }
        eventually(() ->
                assertThat(alpha.exec("pod/protected-0", "cat /data/log")).isEqualTo("order"));
    }

    private String condition(String type) {
        return control.field(
                "protectedapplication/protected",
                "{.status.conditions[?(@.type=='%s')]['status','reason']}".formatted(type));
    }

    private static String protection() {
        return
"""
apiVersion: portolan.dev/v1alpha1
kind: ReplicationPolicy
metadata: {name: persistent-data}
spec: {rpo: 5s, replicas: 1, autoFailover: {enabled: true, after: 10s}}
---
apiVersion: portolan.dev/v1alpha1
kind: ProtectedApplication
metadata: {name: protected}
spec:
  policyRef: persistent-data
  workload: {apiVersion: apps/v1, kind: StatefulSet, name: protected}
""";
    }

    private static String statefulSet(String name, String policyField) {
        return
"""
---
apiVersion: portolan.dev/v1alpha1
kind: PlacementPolicy
metadata: {name: %1$s}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet, name: %1$s}]
  replicas: {mode: Divide, division: Pack}
  clusterGroups:
    - {name: first, clusterAffinity: {clusterNames: [alpha]}}
    - {name: second, clusterAffinity: {clusterNames: [beta]}}
  tolerations:
    - {key: portolan.dev/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 1}
  %2$s
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: %1$s}
spec:
  serviceName: %1$s
  selector: {matchLabels: {app: %1$s}}
  template:
    metadata: {labels: {app: %1$s}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: main
          image: busybox:1
          command: [sleep, "3600"]
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
"""
                .formatted(name, policyField);
    }
}

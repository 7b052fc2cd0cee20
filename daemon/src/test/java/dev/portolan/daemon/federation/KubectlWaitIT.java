package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Tests that {@code kubectl wait} returns only for a condition about the present spec. */
@Timeout(200)
@Tag("slow")
class KubectlWaitIT {
    private static final String OBJECTS =
            """
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: PlacementPolicy, metadata: {name: a}, spec: {resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet}], replicas: {mode: Divide}}}
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: OverridePolicy, metadata: {name: a}, spec: {resourceSelectors: [{apiVersion: v1, kind: ConfigMap}], overrides: [{name: r, labels: {remove: [x]}}]}}
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: ReplicationPolicy, metadata: {name: a}, spec: {topologyKey: cluster}}
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: PrometheusServer, metadata: {name: a}, spec: {endpoint: "http://127.0.0.1:1"}}
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: BackupLocation, metadata: {name: a}, spec: {s3: {bucket: backups}, credentialsRef: {namespace: portolan-system, name: absent}}}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: a}
            spec:
              selector: {matchLabels: {app: a}}
              template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: a, volumeMounts: [{name: data, mountPath: /data}]}]}}
              volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: ProtectedApplication, metadata: {name: a}, spec: {policy: a, workload: {apiVersion: apps/v1, kind: StatefulSet, name: a}}}
            """;

    private static final String WORKLOAD =
            """
            ---
            {apiVersion: portolan.dev/v1alpha1, kind: PlacementPolicy, metadata: {name: a}, spec: {resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}], replicas: {mode: Divide}}}
            ---
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: a}]}}}}
            """;

    @Test
    void conditionsFollowAnEditThatChangesNoneOfThem(@TempDir Path home) throws Exception {
        try (var federation = KubectlFederation.start(2, 41, home)) {
            federation.apply(OBJECTS);

            edit(federation, "placementpolicy/a", "Accepted", "'priority': 1");
            edit(federation, "overridepolicy/a", "Accepted", "'priority': 1");
            edit(federation, "replicationpolicy/a", "Accepted", "'rpo': '4m'");
            edit(federation, "prometheusserver/a", "Ready=False", "'memberLabel': 'site'");
            edit(federation, "backuplocation/a", "Ready=False", "'orphanRetention': '9d'");
            edit(federation, "protectedapplication/a", "Protected", "'priority': 1");
            String member =
                    federation
                            .run("get", "memberclusters", "-o", "name")
                            .lines()
                            .findFirst()
                            .orElseThrow();
            edit(federation, member, "Ready", "'costPerCoreHour': '50m'");
        }
    }

    @Test
    void aPlacementIsHealthyOnlyWithItsPresentReplicas(@TempDir Path home) throws Exception {
        try (var federation = KubectlFederation.start(2, 41, home)) {
            federation.apply(WORKLOAD);
            String placement = "placement/a-deployment";
            federation.run("wait", placement, "--for=create");

            for (int replicas : new int[] {3, 0, 2}) {
                federation.run("scale", "deployment/a", "--replicas=" + replicas);
                federation.run("wait", placement, "--for=jsonpath={.spec.replicas}=" + replicas);
                federation.run("wait", placement, "--for=condition=Applied");
                assertThat(
                                federation.run(
                                        "wait",
                                        placement,
                                        "--for=condition=Healthy",
                                        "-o",
                                        "jsonpath={.status.conditions[?(@.type=='Healthy')].message}"))
                        .startsWith(replicas + " of " + replicas);
            }
        }
    }

    private static void edit(
            KubectlFederation federation, String object, String condition, String field)
            throws Exception {
        federation.run("wait", object, "--for=condition=" + condition);
        federation.run(
                "patch",
                object,
                "--type=merge",
                "-p",
                ("{'spec': {" + field + "}}").replace('\'', '"'));

        String generations = "{.metadata.generation} {.status.conditions[*].observedGeneration}";
        assertThat(federation.run("wait", object, "--for=condition=" + condition).strip())
                .endsWith("condition met");
        assertThat(federation.run("get", object, "-o", "jsonpath=" + generations))
                .as(object)
                .matches("(\\d+)( \\1)+");
    }
}

package dev.portolan.daemon.onecluster;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Generates workloads of every built-in kind, with pods for every filter of kube-scheduler's
 * default profile. NodeUnschedulable needs no field, and is met in a drain.
 */
final class RandomApps {
    static final List<String> NODES =
            OneClusterOracle.MEMBERS.stream()
                    .flatMap(member -> Stream.of(member + "-0", member + "-1"))
                    .toList();

    private static final List<String> KINDS =
            List.of(
                    "Deployment",
                    "Deployment",
                    "Deployment",
                    "StatefulSet",
                    "ReplicaSet",
                    "ReplicationController",
                    "DaemonSet",
                    "Job",
                    "Job",
                    "CronJob",
                    "Pod");

    /** The fields of pods that are the same for every workload, but for its name. */
    private static final List<String> POD_FIELDS =
"""
nodeSelector: {disk: ssd},
tolerations: [{key: special, operator: Exists}],
runtimeClassName: sandbox,
hostPID: true,
hostPID: true, serviceAccountName: default,
serviceAccountName: local,
initContainers: [{name: init, image: init, resources: {requests: {cpu: 5}}}],
resources: {requests: {cpu: 3}},
resourceClaims: [{name: gpu, resourceClaimTemplateName: large}],
volumes: [{name: exclusive, iscsi: {targetPortal: san, iqn: 'iqn.2001-04.com.example:disk', lun: 0}}],
volumes: [{name: limited, awsElasticBlockStore: {volumeID: vol-NAME}}],
topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: NAME}}}],
"""
                    .lines()
                    .toList();

    private final OneClusterOracle oracle;
    private final Random random;
    private int count;

    RandomApps(OneClusterOracle oracle, Random random) {
        this.oracle = oracle;
        this.random = random;
    }

    /** Returns a further workload, and creates the volume that it needs. */
    App next() {
        String kind = oneOf(KINDS);
        int replicas =
                switch (kind) {
                    case "Pod", "DaemonSet", "CronJob" -> 1;
                    case "Job" -> random.nextInt(1, 4);
                    default -> random.nextInt(1, 6);
                };
        App app =
                App.of(kind, "app" + count++, replicas)
                        .withGpus(
                                oneOf(List.of(0, 0, 1, 1, 2)),
                                random.nextInt(8) == 0 ? "urgent" : "");
        String other = "app" + random.nextInt(count);
        return switch (random.nextInt(20)) {
            case 0 -> app;
            case 1 -> app.avoiding(app.name());
            case 2 -> app.avoiding(other);
            case 3 -> app.withHostTerm("podAffinity", other);
            case 4 -> app.withFields("", "ports: [{containerPort: 80, hostPort: 80}],");
            case 5 -> app.withFields(nodeAffinity(), "");
            case 6 -> app.withFields(boundClaim(app.name()), "");
            // Only a real kubelet refuses a pod that has bypassed the scheduler, so this one needs
            // nothing.
            case 7 -> app.withGpus(0, "").withFields("nodeName: " + oneOf(NODES) + ",", "");
            default -> app.withFields(oneOf(POD_FIELDS).replace("NAME", app.name()), "");
        };
    }

    private String nodeAffinity() {
        return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{%s, operator: %s, values: [%s]}]}]}}},"
                .formatted(
                        oneOf(
                                List.of(
                                        "matchFields: [{key: metadata.name",
                                        "matchExpressions: [{key: kubernetes.io/hostname")),
                        oneOf(List.of("In", "NotIn")),
                        oneOf(NODES));
    }

    /** Every cluster gets a volume that only the nodes of one zone and one kind of disk reach. */
    private String boundClaim(String name) {
        String volume =
"""
apiVersion: v1
kind: PersistentVolume
metadata: {name: %s, labels: {topology.kubernetes.io/zone: zone-%d}}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], local: {path: /data},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]}}}
"""
                        .formatted(name, random.nextInt(2));
        oracle.clusters().forEach(cluster -> cluster.apply(volume));
        oracle.apply(
"""
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %1$s}
spec: {volumeName: %1$s, storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
"""
                        .formatted(name));
        return "volumes: [{name: data, persistentVolumeClaim: {claimName: %s}}],".formatted(name);
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

package dev.portolan.chaos.e2e;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Random versions of an object named {@code web}. They vary the unions, and the fields on which
 * defaults depend. All their pods can run.
 */
record RandomManifests(Random random) {
    static final List<String> KINDS =
            List.of(
                    "apps/v1 Deployment",
                    "apps/v1 StatefulSet",
                    "apps/v1 DaemonSet",
                    "batch/v1 CronJob",
                    "v1 Service",
                    "networking.k8s.io/v1 NetworkPolicy",
                    "policy/v1 PodDisruptionBudget");

    /** The objects that the pods may name. */
    static final String DEPENDENCIES =
            """
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: v1}, data: {key: one}}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: v2}, stringData: {key: two}}
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: web}}
            """;

    private static final String SELECTOR = "selector: {matchLabels: {app: web}}";

    /**
     * @param kind one of the {@link #KINDS}
     */
    String of(String kind) {
        String[] parts = kind.split(" ", 2);
        return "apiVersion: %s\nkind: %s\nmetadata: {name: web}\nspec: %s\n"
                .formatted(parts[0], parts[1], spec(parts[1]));
    }

    String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String spec(String kind) {
        String replicas = pick("", "replicas: 1", "replicas: 2");
        String updates =
                pick(
                        "",
                        "updateStrategy: {type: OnDelete}",
                        "updateStrategy: {type: RollingUpdate}");
        return switch (kind) {
            case "Deployment" ->
                    map(
                            SELECTOR,
                            replicas,
                            pods("busybox:1", ""),
                            pick(
                                    "",
                                    "strategy: {type: Recreate}",
                                    "strategy: {rollingUpdate: {maxSurge: 2}}"));
            case "StatefulSet" ->
                    map(
                            SELECTOR,
                            replicas,
                            pods("busybox:1", ""),
                            updates,
                            pick("", "", "", "podManagementPolicy: Parallel"));
            case "DaemonSet" -> map(SELECTOR, pods("busybox:1", ""), updates);
            case "CronJob" ->
                    map(
                            "schedule: '@yearly', suspend: true",
                            "jobTemplate: {spec: {%s}}"
                                    .formatted(
                                            pods(
                                                    pick("busybox:1", "busybox", "busybox:latest"),
                                                    "restartPolicy: Never")));
            case "Service" ->
                    map(
                            "selector: {app: web}",
                            pick(
                                    "",
                                    "type: NodePort",
                                    "type: LoadBalancer, externalTrafficPolicy: Local",
                                    "clusterIP: None"),
                            pick("", "sessionAffinity: ClientIP"),
                            pick(
                                    "ports: [{port: 80}]",
                                    "ports: [{port: 81}]",
                                    "ports: [{port: 80, targetPort: 8080}]",
                                    "ports: [{port: 80, protocol: UDP}]"));
            case "NetworkPolicy" ->
                    map(
                            "podSelector: {}",
                            pick("", "ingress: [{}]"),
                            pick("", "egress: [{ports: [{port: 53}]}]"),
                            pick("", "", "policyTypes: [Egress]"));
            case "PodDisruptionBudget" ->
                    map(
                            SELECTOR,
                            pick("minAvailable: 1", "maxUnavailable: 1", "minAvailable: 50%"));
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private String pods(String image, String restartPolicy) {
        String container =
                map(
                        "name: main, command: [sleep, '9999'], image: '%s'".formatted(image),
                        pick(
                                "",
                                "livenessProbe: {initialDelaySeconds: 999, %s}"
                                        .formatted(
                                                pick(
                                                        "httpGet: {port: 80}",
                                                        "tcpSocket: {port: 80}",
                                                        "grpc: {port: 80}"))),
                        "env: [{name: A, %s}]"
                                .formatted(
                                        pick(
                                                "value: a",
                                                "value: ''",
                                                "valueFrom: {fieldRef: {fieldPath: metadata.name}}",
                                                "valueFrom: {secretKeyRef: {name: v2, key:"
                                                        + " key}}")));
        String volume =
                map(
                        "name: data",
                        pick(
                                "",
                                "emptyDir: {}",
                                "configMap: {name: v1}",
                                "secret: {secretName: v2}"));
        return "template: "
                + map(
                        "metadata: {labels: {app: web}}",
                        "spec: "
                                + map(
                                        "terminationGracePeriodSeconds: 0",
                                        restartPolicy,
                                        pick("", "serviceAccountName: web"),
                                        "containers: [" + container + "]",
                                        "volumes: [" + volume + "]"));
    }

    private static String map(String... entries) {
        return Stream.of(entries)
                .filter(entry -> !entry.isEmpty())
                .collect(Collectors.joining(", ", "{", "}"));
    }
}

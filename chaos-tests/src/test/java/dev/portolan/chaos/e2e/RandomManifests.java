package dev.portolan.chaos.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.fixture.PublishedManifests;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Random versions of an object named {@code web}. They vary the unions, and the fields on which
 * defaults depend, and include what Kubernetes accepts with a warning. All their pods can run.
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
                    "policy/v1 PodDisruptionBudget",
                    "networking.k8s.io/v1 Ingress",
                    "v1 ConfigMap",
                    "v1 Secret",
                    "v1 ServiceAccount");

    /** The objects that the pods may name. */
    static final String DEPENDENCIES =
            """
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: v1}, data: {key: one}}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: v2}, stringData: {key: two}}
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: runner}}
            """;

    private static final YAMLMapper YAML = new YAMLMapper();
    private static final String SELECTOR = "selector: {matchLabels: {app: web}}";

    /**
     * @param kind one of the {@link #KINDS}
     */
    Document of(String kind) {
        String[] parts = kind.split(" ", 2);
        String fields =
                switch (parts[1]) {
                    case "ConfigMap" ->
                            pick(
                                    "",
                                    "data: {a: b}",
                                    "data: {a: '', c: d}",
                                    "binaryData: {a: Yg==}",
                                    "data: {a: b}, immutable: true");
                    case "Secret" ->
                            pick(
                                    "",
                                    "data: {a: Yg==}",
                                    "stringData: {a: '', c: d}",
                                    "type: example.org/other",
                                    "data: {a: Yg==}, immutable: true");
                    case "ServiceAccount" ->
                            pick(
                                    "",
                                    "secrets: [{name: a}, {name: a}]",
                                    "imagePullSecrets: [{name: a}, {name: a}]",
                                    "automountServiceAccountToken: false");
                    default -> "spec: " + spec(parts[1]);
                };
        try {
            return Document.wrap(
                    YAML.readValue(
                            map(
                                    "apiVersion: " + parts[0],
                                    "kind: " + parts[1],
                                    "metadata: {name: web}",
                                    fields),
                            ObjectNode.class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the manifests of public projects, or skips the test if that data is absent. */
    static List<Document> published() throws IOException {
        ConformanceData.requireShared("data/manifests");
        return PublishedManifests.all().stream()
                .map(Document::wrap)
                .filter(object ->
                        KINDS.contains(object.apiVersion() + " " + object.kind())
                                || object.kind().equals("ReplicationController"))
                .toList();
    }

    /**
     * Returns a version of a published manifest whose pods need neither its images nor its disks.
     */
    Document vary(Document published) {
        return published.edit(root -> {
            root.withObject("/metadata").remove("namespace");
            if (!(root.at("/spec/template/spec") instanceof ObjectNode pod)) {
                return;
            }
            root.withObject("/spec").remove("volumeClaimTemplates");
            pod.put("terminationGracePeriodSeconds", 0)
                    .put("serviceAccountName", "runner")
                    .remove(List.of("initContainers", "volumes"));
            for (JsonNode container : pod.path("containers")) {
                ((ObjectNode) container)
                        .remove(
                                List.of(
                                        "args",
                                        "imagePullPolicy",
                                        "lifecycle",
                                        "livenessProbe",
                                        "readinessProbe",
                                        "resources",
                                        "volumeMounts"))
                        .put("image", "busybox:1")
                        .putArray("command")
                        .add("sleep")
                        .add(pick("9997", "9998", "9999"));
            }
        });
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
                                    "clusterIP: None",
                                    "type: ExternalName, externalName: example.org",
                                    "externalName: ignored.example.org"),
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
            case "Ingress" ->
                    map(
                            pick("", "ingressClassName: web"),
                            "defaultBackend: {service: {name: web, port: {%s}}}"
                                    .formatted(pick("number: 80", "name: http")));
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
                        pick(
                                "",
                                "",
                                "ports: [{containerPort: 80}, {containerPort: 80}]",
                                "ports: [{containerPort: 80, name: a}, {containerPort: 80, name:"
                                        + " b}]",
                                "ports: [{containerPort: 80, hostIP: 127.0.0.1}]",
                                "resources: {requests: {memory: 1.1Mi}}"),
                        "env: [{name: A, %s}]"
                                .formatted(
                                        pick(
                                                "value: a",
                                                "value: a}, {name: A, value: b",
                                                "value: a}, {name: A, value: '$(A):b'",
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
                                        pick(
                                                "",
                                                "serviceAccountName: runner",
                                                "serviceAccount: runner"),
                                        pick(
                                                "",
                                                "",
                                                "",
                                                "nodeSelector: {beta.kubernetes.io/os: linux}",
                                                "imagePullSecrets: [{name: a}, {name: a}]",
                                                "imagePullSecrets: [{}, {name: ''}]",
                                                "hostAliases: [{ip: 10.0.0.1, hostnames: [a]}, {ip:"
                                                        + " 10.0.0.1, hostnames: [b]}]",
                                                "topologySpreadConstraints: [{maxSkew: 1,"
                                                        + " topologyKey: zone, whenUnsatisfiable:"
                                                        + " ScheduleAnyway}]"),
                                        "containers: [" + container + "]",
                                        "volumes: [" + volume + "]"));
    }

    private static String map(String... entries) {
        return Stream.of(entries)
                .filter(entry -> !entry.isEmpty())
                .collect(Collectors.joining(", ", "{", "}"));
    }
}

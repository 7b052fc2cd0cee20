package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;

/**
 * One version of a workload. The limits are as a manifest has them.
 *
 * @param podFields further fields of the pod in YAML's flow style, each followed by a comma
 * @param containerFields the same for its container
 */
record App(
        String kind,
        String name,
        int replicas,
        String maxUnavailable,
        String maxSurge,
        int gpus,
        String priorityClass,
        String image,
        String podFields,
        String containerFields) {
    /** The prefix of the pods that test whether a cluster has room. They never start. */
    static final String PROBE = "probe";

    static App deployment(String name, int replicas, String maxUnavailable, String maxSurge) {
        return new App(
                "Deployment", name, replicas, maxUnavailable, maxSurge, 0, "", "app:0", "", "");
    }

    static App statefulSet(String name, int replicas) {
        return of("StatefulSet", name, replicas);
    }

    static App of(String kind, String name, int replicas) {
        return new App(kind, name, replicas, "1", "0", 0, "", "app:0", "", "");
    }

    App withGpus(int count, String priority) {
        return new App(
                kind,
                name,
                replicas,
                maxUnavailable,
                maxSurge,
                count,
                priority,
                image,
                podFields,
                containerFields);
    }

    App withImage(String next) {
        return new App(
                kind,
                name,
                replicas,
                maxUnavailable,
                maxSurge,
                gpus,
                priorityClass,
                next,
                podFields,
                containerFields);
    }

    App withReplicas(int count) {
        return new App(
                kind,
                name,
                count,
                maxUnavailable,
                maxSurge,
                gpus,
                priorityClass,
                image,
                podFields,
                containerFields);
    }

    App withFields(String ofPod, String ofContainer) {
        return new App(
                kind,
                name,
                replicas,
                maxUnavailable,
                maxSurge,
                gpus,
                priorityClass,
                image,
                ofPod,
                ofContainer);
    }

    /** Returns the version that shares no host with some applications, separated by commas. */
    App avoiding(String apps) {
        return withHostTerm("podAntiAffinity", apps);
    }

    App withHostTerm(String affinity, String apps) {
        return withFields(
                """
                affinity: {%s: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, \
                labelSelector: {matchExpressions: [{key: app, operator: In, values: [%s]}]}}]}},\
                """
                        .formatted(affinity, apps),
                "");
    }

    boolean isDeployment() {
        return kind.equals("Deployment");
    }

    boolean finishes() {
        return kind.endsWith("Job") || kind.equals("Pod");
    }

    boolean rolls() {
        return isDeployment() || kind.equals("StatefulSet");
    }

    boolean isBroken() {
        return image.startsWith(StandInKubelet.BROKEN);
    }

    /** Returns the pods that an update leaves ready, by the documentation of Kubernetes. */
    int minReady() {
        int amount = Integer.parseInt(maxUnavailable.replace("%", ""));
        int unavailable = maxUnavailable.endsWith("%") ? replicas * amount / 100 : amount;
        return replicas - Math.max(unavailable, maxSurge.equals("0") ? 1 : 0);
    }

    void assertRolledOut(OneClusterOracle.Side side) {
        assertThat(side.pods().images(name))
                .as("the ready pods of %s", name)
                .isEqualTo(Collections.nCopies(replicas, image));
        assertThat(side.hasRolledOut(kind, name)).as("the status of %s is complete", name).isTrue();
    }

    String manifest() {
        String labels = "{app: %s, owned: \"true\"}".formatted(name);
        String template =
                "template: {metadata: {labels: %s}, spec: %s}"
                        .formatted(labels, podSpec(priorityClass));
        String scaled =
                "replicas: %d, selector: {matchLabels: %s}, %s"
                        .formatted(replicas, labels, template);
        String job =
                "parallelism: %1$d, completions: %1$d, backoffLimit: 99, %2$s"
                        .formatted(replicas, template);
        return switch (kind) {
            case "Deployment" ->
                    object(
                            "apps/v1",
                            scaled
                                    + ", strategy: {rollingUpdate: {maxUnavailable: %s, maxSurge: %s}}"
                                            .formatted(maxUnavailable, maxSurge));
            case "ReplicationController" ->
                    object("v1", "replicas: %d, %s".formatted(replicas, template));
            case "Pod" -> pod(name, priorityClass);
            case "DaemonSet" ->
                    object(
                            "apps/v1",
                            "selector: {matchLabels: %s}, %s".formatted(labels, template));
            case "Job" -> object("batch/v1", job);
            case "CronJob" ->
                    object(
                            "batch/v1",
                            "schedule: '* * * * *', concurrencyPolicy: Forbid, jobTemplate: {spec: {%s}}"
                                    .formatted(job));
            default -> object("apps/v1", scaled);
        };
    }

    /** Returns one more pod, which no controller adopts, and which preempts nothing. */
    String probe(int number) {
        // A member gets a claim template only with a workload.
        return pod(PROBE + number, "")
                .replace("TemplateName: large", "TemplateName: " + PROBE)
                // The scheduler checks for room in place of the kubelet. Only a DaemonSet heeds the
                // named node's taint.
                .replaceAll(
                        "nodeName: (\\S+),",
                        "nodeSelector: {kubernetes.io/hostname: $1},"
                                + (kind.equals("DaemonSet")
                                        ? ""
                                        : " tolerations: [{key: special}],"));
    }

    private String pod(String podName, String priority) {
        return "apiVersion: v1\nkind: Pod\nmetadata: {name: %s, labels: {app: %s}}\nspec: %s"
                .formatted(podName, name, podSpec(priority));
    }

    private String object(String apiVersion, String spec) {
        return "apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: {%s}"
                .formatted(apiVersion, kind, name, spec);
    }

    private String podSpec(String priority) {
        return """
        {%s restartPolicy: %s, priorityClassName: "%s", \
        containers: [{%s name: main, image: "%s", resources: {limits: {%s: "%d"}}}]}\
        """
                .formatted(
                        podFields,
                        finishes() ? "Never" : "Always",
                        priority,
                        containerFields,
                        image,
                        ControlPlane.GPU,
                        gpus);
    }
}

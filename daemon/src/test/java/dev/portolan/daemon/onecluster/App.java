package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;

/** One version of a Deployment or a StatefulSet. The limits are as a manifest has them. */
record App(
        String kind,
        String name,
        int replicas,
        String maxUnavailable,
        String maxSurge,
        int gpus,
        String priorityClass,
        String image) {
    static App deployment(String name, int replicas, String maxUnavailable, String maxSurge) {
        return new App("Deployment", name, replicas, maxUnavailable, maxSurge, 0, "", "app:0");
    }

    static App statefulSet(String name, int replicas) {
        return new App("StatefulSet", name, replicas, "1", "0", 0, "", "app:0");
    }

    App withGpus(int count, String priority) {
        return new App(kind, name, replicas, maxUnavailable, maxSurge, count, priority, image);
    }

    App withImage(String next) {
        return new App(kind, name, replicas, maxUnavailable, maxSurge, gpus, priorityClass, next);
    }

    App withReplicas(int count) {
        return new App(kind, name, count, maxUnavailable, maxSurge, gpus, priorityClass, image);
    }

    boolean isDeployment() {
        return kind.equals("Deployment");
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
        String strategy =
                isDeployment()
                        ? "strategy: {rollingUpdate: {maxUnavailable: %s, maxSurge: %s}}"
                                .formatted(maxUnavailable, maxSurge)
                        : "";
        return """
        apiVersion: apps/v1
        kind: %1$s
        metadata: {name: %2$s}
        spec:
          replicas: %3$d
          selector: {matchLabels: {app: %2$s}}
          %4$s
          template:
            metadata: {labels: {app: %2$s}}
            spec:
              priorityClassName: "%5$s"
              containers: [{name: main, image: "%6$s", resources: {limits: {%7$s: "%8$d"}}}]
        """
                .formatted(
                        kind,
                        name,
                        replicas,
                        strategy,
                        priorityClass,
                        image,
                        ControlPlane.GPU,
                        gpus);
    }
}

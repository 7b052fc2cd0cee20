package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Tests staged rollouts of StatefulSets and DaemonSets, with alpha as the canary. */
@EndToEnd
@Tag("long")
class StagedKindsIT {
    /**
     * A pod is ready unless its variable {@code VERSION} is "broken", or it has {@code
     * /tmp/broken}.
     */
    private static final String WORKLOAD =
            """
            apiVersion: apps/v1
            kind: KIND
            metadata: {name: app}
            spec:
              REPLICAS
              selector: {matchLabels: {app: app}}
              template:
                metadata: {labels: {app: app}}
                spec:
                  terminationGracePeriodSeconds: 0
                  containers:
                    - name: app
                      image: busybox:1
                      command: [sleep, "3600"]
                      env: [{name: VERSION, value: one}]
                      readinessProbe:
                        exec: {command: [sh, -c, 'test $VERSION != broken -a ! -e /tmp/broken']}
                        periodSeconds: 1
            """;

    private static final String POLICY =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: app}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet}, {apiVersion: apps/v1, kind: DaemonSet}]
              clusterAffinity: {clusterNames: [alpha, beta]}
              rollout:
                progressDeadline: %s
                waves: [{name: canary, clusters: {clusterNames: [alpha]}, soak: %s}, {name: others, %s}]
            """;

    private final LabFederation federation;
    private TestNamespace namespace;
    private LabKubectl control;

    StagedKindsIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeEach
    void createNamespace() {
        namespace = TestNamespace.create(federation, "kinds");
        control = namespace.control();
    }

    @AfterEach
    void delete() {
        namespace.delete();
    }

    @Test
    void aStatefulSetWhosePodNeverBecomesReadyIsRolledBack() {
        control.apply(POLICY.formatted("20s", "0s", ""));
        deploy("StatefulSet");

        control.run("set", "env", "statefulset/app", "VERSION=broken");

        awaitStatus("RolledBack");
        assertThat(versions()).containsExactly("one", "one", "one", "one");
        assertThat(namespace.events("app", "BlockingPodDeleted"))
                .singleElement()
                .asString()
                .contains("app-1 in alpha");
    }

    @Test
    void aStatefulSetThatBreaksWhileItSoaksIsRolledBack() {
        control.apply(POLICY.formatted("20s", "1h", ""));
        deploy("StatefulSet");
        control.run("set", "env", "statefulset/app", "VERSION=two");
        awaitStatus("soaks");

        namespace.member("alpha").exec("pod/app-0", "touch /tmp/broken");

        awaitStatus("RolledBack");
        assertThat(versions()).containsExactly("one", "one", "one", "one");
    }

    @Test
    void aCorrectedStatefulSetReplacesTheBrokenPodBeforeTheDeadline() {
        control.apply(POLICY.formatted("1h", "0s", ""));
        deploy("StatefulSet");
        control.run("set", "env", "statefulset/app", "VERSION=broken");
        eventually(() -> assertThat(versions()).contains("broken"));

        control.run("set", "env", "statefulset/app", "VERSION=two");

        control.run("rollout", "status", "statefulset/app", "--timeout=90s");
        assertThat(versions()).containsExactly("two", "two", "two", "two");
    }

    @Test
    void aDaemonSetIsRolledBackAndItsNextVersionWaitsForTheWindow() {
        control.apply(POLICY.formatted("20s", "0s", ""));
        deploy("DaemonSet");
        control.run("set", "env", "daemonset/app", "VERSION=broken");
        awaitStatus("RolledBack");
        assertThat(versions()).isNotEmpty().containsOnly("one");

        Instant opens = Instant.now().plusSeconds(90).truncatedTo(ChronoUnit.MINUTES);
        String window =
                "windows: [{start: '%s', duration: 1h, timeZone: UTC}]"
                        .formatted(LocalTime.ofInstant(opens, ZoneOffset.UTC));
        control.apply(POLICY.formatted("1m", "0s", window));
        control.run("set", "env", "daemonset/app", "VERSION=two");
        awaitStatus("waits for its window at " + opens);
        assertThat(versions()).startsWith("two").endsWith("one");

        control.run("rollout", "status", "daemonset/app", "--timeout=120s");
        assertThat(
                        Instant.parse(
                                control.field(
                                        "stagedrollout/app-daemonset",
                                        "{.status.waves[1].startedAt}")))
                .isAfterOrEqualTo(opens);
        assertThat(versions()).containsOnly("two");
    }

    @Test
    void aSecretThatOnlyAnOverrideNamesIsRolledBackInItsMember() {
        control.run("create", "secret", "generic", "beta", "--from-literal=version=good");
        control.apply(
                POLICY.formatted("20s", "0s", "")
                        + TestNamespace.overrideManifest(
                                "app",
                                "{name: beta, clusters: {clusterNames: [beta]}, env: [{name:"
                                        + " VERSION, valueFrom: {secretKeyRef: {name: beta, key:"
                                        + " version}}}]}",
                                "apps/v1 StatefulSet",
                                "apps/v1 DaemonSet"));
        deploy("DaemonSet");

        control.run("patch", "secret/beta", "-p", "{\"stringData\": {\"version\": \"broken\"}}");

        awaitStatus("RolledBack");
        assertThat(namespace.member("beta").exec("daemonset/app", "echo $VERSION"))
                .isEqualTo("good");
        assertThat(namespace.member("alpha").run("get", "secrets", "-o", "name")).isEmpty();
    }

    private void deploy(String kind) {
        control.apply(
                WORKLOAD.replace("KIND", kind)
                        .replace("REPLICAS", kind.equals("StatefulSet") ? "replicas: 2" : ""));
        control.run("rollout", "status", kind + "/app", "--timeout=90s");
    }

    private void awaitStatus(String text) {
        eventually(() -> assertThat(control.run("get", "stagedrollouts")).contains(text));
    }

    /** Returns the version of each pod in alpha, and then in beta. */
    private List<String> versions() {
        return namespace.inMembers(
                "get",
                "pods",
                "-o",
                "jsonpath={range .items[*]}{.spec.containers[0].env[0].value}{'\\n'}{end}");
    }
}

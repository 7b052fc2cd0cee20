package dev.portolan.daemon.federation;

import static dev.portolan.daemon.federation.NamespaceClient.deployment;
import static dev.portolan.daemon.federation.NamespaceClient.eventually;
import static dev.portolan.model.resource.ResourceType.CONFIG_MAPS;
import static dev.portolan.model.resource.ResourceType.CRON_JOBS;
import static dev.portolan.model.resource.ResourceType.DAEMON_SETS;
import static dev.portolan.model.resource.ResourceType.DEPLOYMENTS;
import static dev.portolan.model.resource.ResourceType.JOBS;
import static dev.portolan.model.resource.ResourceType.NAMESPACES;
import static dev.portolan.model.resource.ResourceType.PLACEMENTS;
import static dev.portolan.model.resource.ResourceType.PLACEMENT_POLICIES;
import static dev.portolan.model.resource.ResourceType.SERVICES;
import static dev.portolan.model.resource.ResourceType.STATEFUL_SETS;
import static dev.portolan.model.resource.ResourceType.VOLUME_CLAIMS;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.daemon.Portolan;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tests {@code portolan adopt} against two simulated members. */
@Timeout(200)
@Tag("slow")
class AdoptCommandIT {
    private static final int NETWORK_OCTET = 113;
    private static final String POLICY = "adopted-from-aws-frankfurt";

    @TempDir private static Path directory;
    private static TestFederation federation;
    private static ControlClient frankfurtClient;
    private static ControlClient londonClient;

    @BeforeAll
    static void start() throws Exception {
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET), 1);
        frankfurtClient =
                NamespaceClient.open(
                        federation.fleet().members().getFirst(), directory.resolve("frankfurt"));
        londonClient =
                NamespaceClient.open(
                        federation.fleet().members().getLast(), directory.resolve("london"));
    }

    @AfterAll
    static void stop() {
        frankfurtClient.close();
        londonClient.close();
        federation.close();
    }

    @Test
    void adoptsARunningNamespaceWithoutRestartingAPod() {
        NamespaceClient member = member("shop");
        NamespaceClient control = control("shop");
        member.apply(
                SHOP
                        + deployment("web", 2, "10m")
                        + deployment("idle", 0, "10m")
                        + deployment("scaled", 3, "10m"));
        eventually(() ->
                assertThat(member.pods())
                        .hasSize(2 + 3 + 1 + frankfurtClient.list("/api/v1/nodes").size()));
        eventually(
                () -> assertThat(member.condition(JOBS, "setup", "Complete")).startsWith("True"));
        List<String> pods = member.pods();
        String clusterIp = member.get(SERVICES, "web").text("spec", "clusterIP");

        assertThat(adopt(0, "shop", "--dry-run")).containsPattern("would adopt +deployment/web");
        assertThat(control.find(NAMESPACES, "shop")).isEmpty();
        assertThat(member.get(DEPLOYMENTS, "web").annotations())
                .doesNotContainKey("portolan.dev/adopt");

        assertThat(adopt(0, "shop"))
                .containsPattern("adopted +statefulset/db")
                .containsPattern("adopted +daemonset/logs")
                .containsPattern("adopted +cronjob/report")
                .containsPattern("adopted +deployment/idle")
                .containsPattern("adopted +persistentvolumeclaim/files")
                .containsPattern("copied +secret/sh.helm.release.v1.shop.v1")
                .containsPattern("skipped +job/setup +would run again")
                .containsPattern("skipped +persistentvolumeclaim/data-db-0")
                .containsPattern("skipped +horizontalpodautoscaler/scaled")
                .containsPattern("skipped +rolebinding/admins +would also grant")
                .containsPattern("skipped +pod/db-0 +is owned by statefulset/db");
        eventually(() ->
                assertThat(control.get(DEPLOYMENTS, "web").text("status", "readyReplicas"))
                        .isEqualTo("2"));
        assertThat(member.pods()).isEqualTo(pods);
        assertThat(member.get(SERVICES, "web").text("spec", "clusterIP")).isEqualTo(clusterIp);
        assertThat(adopt(0, "shop")).contains("nothing to adopt");

        control.patch(CONFIG_MAPS, "settings", "{'data': {'old': null}}");
        eventually(() ->
                assertThat(member.get(CONFIG_MAPS, "settings").textMap("data"))
                        .containsOnlyKeys("new"));

        control.delete(PLACEMENT_POLICIES, POLICY);
        var types =
                List.of(
                        DEPLOYMENTS,
                        STATEFUL_SETS,
                        DAEMON_SETS,
                        CRON_JOBS,
                        SERVICES,
                        VOLUME_CLAIMS);
        types.forEach(type ->
                control.list(type).forEach(template -> control.delete(type, template.name())));
        eventually(() ->
                assertThat(types.stream().flatMap(type -> member.list(type).stream()))
                        .noneMatch(
                                object -> object.labels().containsKey("portolan.dev/federation")));
        assertThat(adopt(0, "shop"))
                .containsPattern("adopted +deployment/web")
                .containsPattern("adopted +service/web")
                .containsPattern("adopted +statefulset/db");
        assertThat(member.pods()).isEqualTo(pods);

        control.patch(
                PLACEMENT_POLICIES,
                POLICY,
                "{'spec': {'clusterAffinity': null, 'replicas': {'division': 'Even'}}}");
        var london = new NamespaceClient(londonClient, member.namespace());
        eventually(() ->
                assertThat(london.get(DEPLOYMENTS, "web").text("status", "readyReplicas"))
                        .isEqualTo("1"));
        assertThat(london.get(SERVICES, "web").text("spec", "clusterIP")).isNotEqualTo(clusterIp);
        assertThat(london.find(VOLUME_CLAIMS, "files")).isEmpty();
    }

    @Test
    void adoptsFromAFullMemberAndFinishesAnInterruptedRun() {
        NamespaceClient member = member("full");
        NamespaceClient control = control("full").create();
        long nodeMillicores =
                Millicores.parse(
                                frankfurtClient
                                        .list("/api/v1/nodes")
                                        .getFirst()
                                        .text("status", "allocatable", "cpu"))
                        .value();
        member.apply(deployment("big", 3, nodeMillicores * 6 / 10 + "m"));
        eventually(() -> assertThat(member.pods()).hasSize(3));
        List<String> pods = member.pods();
        control.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: rival}
                spec: {priority: 2000, resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]}
                """);

        assertThat(adopt(5, "full", "--timeout=1")).contains("run the same command again");
        assertThat(member.get(DEPLOYMENTS, "big").labels())
                .doesNotContainKey("portolan.dev/federation");
        assertThat(new NamespaceClient(londonClient, member.namespace()).list(DEPLOYMENTS))
                .isEmpty();

        control.delete(PLACEMENT_POLICIES, "rival");
        assertThat(adopt(0, "full")).containsPattern("adopted +deployment/big");
        eventually(() ->
                assertThat(control.condition(PLACEMENTS, "big-deployment", "Healthy"))
                        .startsWith("True ReplicasReady 3 of 3"));
        assertThat(member.pods()).isEqualTo(pods);
    }

    @Test
    void refusesTheKubeconfigOfAnotherMemberAndLeavesADifferentTemplateAlone() {
        member("taken").apply(deployment("web", 1, "10m"));
        control("taken").create().apply(deployment("web", 1, "20m"));

        assertThat(adopt(1, "taken", "--member-kubeconfig=" + directory.resolve("london")))
                .contains("names another cluster");
        assertThat(adopt(0, "taken", "--member-kubeconfig=" + directory.resolve("frankfurt")))
                .containsPattern("skipped +deployment/web +differs from the template");
    }

    @Test
    void theToolThatAppliedAnObjectCanRemoveItsFieldsThroughTheTemplate() {
        NamespaceClient member = member("helm");
        applyAsHelm(frankfurtClient, "{old: a, new: b}");
        adopt(0, "helm");

        applyAsHelm(federation.client(), "{new: b}");

        eventually(() ->
                assertThat(member.get(CONFIG_MAPS, "settings").textMap("data"))
                        .containsOnlyKeys("new"));
    }

    private static void applyAsHelm(ControlClient client, String data) {
        ControlClient.require(
                client.send(
                        "PATCH",
                        "/api/v1/namespaces/helm/configmaps/settings?fieldManager=helm",
                        "application/apply-patch+yaml",
                        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: "
                                + data),
                "apply");
    }

    private static NamespaceClient member(String namespace) {
        return new NamespaceClient(frankfurtClient, Namespace.of(namespace)).create();
    }

    private static NamespaceClient control(String namespace) {
        return new NamespaceClient(federation.client(), Namespace.of(namespace));
    }

    private static String adopt(int expectedExitCode, String... options) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "adopt",
                                "--from=aws-frankfurt",
                                "--kubeconfig=" + federation.kubeconfig()));
        arguments.addAll(List.of(options));
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        int exitCode =
                Portolan.commandLine()
                        .setOut(writer)
                        .setErr(writer)
                        .execute(arguments.toArray(String[]::new));
        assertThat(exitCode).as(output::toString).isEqualTo(expectedExitCode);
        return output.toString();
    }

    private static final String SHOP =
            """
            {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {old: a, new: b}}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: sh.helm.release.v1.shop.v1}, type: helm.sh/release.v1}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: files}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db}
            spec:
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec:
                  containers: [{name: main, image: "db:1"}]
                  volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]
              volumeClaimTemplates:
                - metadata: {name: data}
                  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: logs}
            spec:
              selector: {matchLabels: {app: logs}}
              template: {metadata: {labels: {app: logs}}, spec: {containers: [{name: main, image: "logs:1"}]}}
            ---
            apiVersion: batch/v1
            kind: CronJob
            metadata: {name: report}
            spec:
              schedule: 0 0 29 2 *
              jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: "report:1"}]}}}}
            ---
            apiVersion: batch/v1
            kind: Job
            metadata: {name: setup}
            spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: "setup:1"}]}}}
            ---
            apiVersion: autoscaling/v2
            kind: HorizontalPodAutoscaler
            metadata: {name: scaled}
            spec: {minReplicas: 3, maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: scaled}}
            ---
            apiVersion: rbac.authorization.k8s.io/v1
            kind: RoleBinding
            metadata: {name: admins}
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: admin}
            subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: mallory}]
            """;
}

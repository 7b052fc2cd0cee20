package dev.portolan.daemon.onecluster;

import static org.awaitility.Awaitility.await;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.model.fixture.LocalKubeApiserver;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A real kube-apiserver, kube-controller-manager and kube-scheduler, whose nodes are only objects.
 */
record ControlPlane(String kubeconfig, KubernetesClient client) {
    static final String GPU = "example.com/gpu";

    static ControlPlane start(Path directory, PodLedger ledger, ComponentLifecycle lifecycle)
            throws Exception {
        LocalKubeApiserver server =
                lifecycle.add(
                        "control plane",
                        LocalKubeApiserver.start(
                                Files.createDirectories(directory),
                                "--disable-admission-plugins=TaintNodesByCondition,StorageObjectInUseProtection",
                                "--feature-gates=MutatingAdmissionPolicy=true",
                                "--runtime-config=admissionregistration.k8s.io/v1beta1=true"));
        String kubeconfig = Files.readString(server.kubeconfig());
        KubernetesClient client = lifecycle.add("client", connect(kubeconfig));
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> client.raw("/api/v1/namespaces/default") != null);
        server.startControllers(
                "deployment,replicaset,replicationcontroller,statefulset,job,cronjob,"
                        + "resource-claim-controller,garbagecollector,serviceaccount,"
                        + "daemonset,resourcequota,persistentvolume-binder");
        server.startScheduler();
        lifecycle.add("kubelet", new StandInKubelet(client, ledger));
        return new ControlPlane(kubeconfig, client);
    }

    static KubernetesClient connect(String kubeconfig) {
        Config config = Config.fromKubeconfig(kubeconfig);
        config.setRequestRetryBackoffLimit(1); // A webhook that is down gives a 500.
        return new KubernetesClientBuilder().withConfig(config).build();
    }

    void addNode(String name, int gpus) {
        client.raw(
                "/api/v1/nodes",
                "POST",
                """
                {"metadata": {"name": "%1$s", "labels": {"kubernetes.io/hostname": "%1$s"}},
                 "status": {"capacity": {"cpu": "8", "memory": "23Gi", "pods": "110", "%2$s": "%3$d"},
                            "conditions": [{"type": "Ready", "status": "True"}]}}
                """
                        .formatted(name, GPU, gpus));
        apply(
"""
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: %1$s, annotations: {storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs}}
spec: {drivers: [{name: ebs.csi.aws.com, nodeID: %1$s, allocatable: {count: 1}}]}
"""
                        .formatted(name));
    }

    void apply(String manifests) {
        client.resourceList(manifests).serverSideApply();
    }

    /** Replaces the labels of the namespace, which are in YAML's flow style. */
    void labelNamespace(String labels) {
        apply(
                "apiVersion: v1\nkind: Namespace\nmetadata: {name: default, labels: {"
                        + labels
                        + "}}");
    }

    /** Changes a node, if this cluster has it. */
    void patchNode(String name, String patch) {
        var node = client.nodes().withName(name);
        if (node.get() != null) {
            node.patch(PatchContext.of(PatchType.JSON_MERGE), patch);
        }
    }

    /** Asks admission and kube-scheduler whether they would take some further pods together. */
    boolean takes(App app, int count) {
        if (count == 0) {
            return true;
        }

        var probe =
                client.pods()
                        .inNamespace("default")
                        .resource(
                                client.getKubernetesSerialization()
                                        .unmarshal(app.probe(count), Pod.class));
        try {
            probe.create();
        } catch (KubernetesClientException e) {
            if (e.getCode() == 403
                    || e.getMessage().contains("ValidatingAdmissionPolicy")
                    || e.getMessage().contains("failed calling webhook")) {
                return false;
            }
            throw e;
        }
        Pod judged =
                await().atMost(Duration.ofSeconds(30))
                        .pollInterval(Duration.ofMillis(50))
                        .until(
                                probe::get,
                                pod ->
                                        pod == null
                                                || pod.getSpec().getNodeName() != null
                                                || !pod.getStatus().getConditions().isEmpty());
        boolean fits =
                (judged == null || judged.getSpec().getNodeName() != null) && takes(app, count - 1);
        probe.withGracePeriod(0).delete();
        return fits;
    }

    List<Pod> pods() {
        return client.pods().inAnyNamespace().list().getItems();
    }

    List<Pod> runningPods(String app) {
        return client.pods()
                .inAnyNamespace()
                .withLabel("app", app)
                .withField("status.phase", "Running")
                .list()
                .getItems();
    }

    /** Ends a pod with the phase {@code Succeeded} or {@code Failed}. */
    void end(Pod pod, String phase) {
        client.resource(pod)
                .subresource("status")
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"status\": {\"phase\": \"%s\", \"conditions\": []}}".formatted(phase));
    }
}

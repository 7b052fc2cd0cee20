package dev.portolan.daemon.onecluster;

import static org.awaitility.Awaitility.await;

import dev.portolan.daemon.node.ComponentLifecycle;
import dev.portolan.model.fixture.LocalKubeApiserver;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;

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
                                "--disable-admission-plugins=TaintNodesByCondition"));
        String kubeconfig = Files.readString(server.kubeconfig());
        KubernetesClient client = lifecycle.add("client", connect(kubeconfig));
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> client.raw("/api/v1/namespaces/default") != null);
        server.startControllers(
                "deployment,replicaset,statefulset,garbagecollector,serviceaccount");
        server.startScheduler();
        lifecycle.add("kubelet", new StandInKubelet(client, ledger));
        return new ControlPlane(kubeconfig, client);
    }

    static KubernetesClient connect(String kubeconfig) {
        return new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(kubeconfig)).build();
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
    }

    List<Pod> pods() {
        return client.pods().inAnyNamespace().list().getItems();
    }
}

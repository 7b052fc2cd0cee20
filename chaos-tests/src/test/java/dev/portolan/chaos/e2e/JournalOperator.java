package dev.portolan.chaos.e2e;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.readiness.Readiness;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The operator that {@link ProtectedOperatorIT} runs in the members. It creates and owns a bare pod
 * and its claim, and puts an init container of its own first. It repairs a pod that stops being
 * ready by replacing both.
 *
 * <p>The pod names an empty volume at random, and adds that name to the {@link CommitLog} each
 * second.
 */
public final class JournalOperator {

    private final KubernetesClient client = new KubernetesClientBuilder().build();
    private final Set<String> readyPods = new HashSet<>();

    private JournalOperator() {}

    public static void main(String[] arguments) throws InterruptedException {
        var operator = new JournalOperator();
        while (true) {
            try {
                operator.client
                        .genericKubernetesResources("operator.example.com/v1", "Journal")
                        .list()
                        .getItems()
                        .forEach(operator::reconcile);
            } catch (KubernetesClientException e) {
                System.out.println(e.getMessage());
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    private void reconcile(GenericKubernetesResource journal) {
        String name = journal.getMetadata().getName();
        long generation = journal.getMetadata().getGeneration();
        List<Map<String, Object>> extra =
                Objects.requireNonNullElse(journal.get("spec", "pod", "before"), List.of());
        String containers = client.getKubernetesSerialization().asJson(extra);
        HasMetadata claim =
                ensure(
                        journal,
                        """
                        apiVersion: v1
                        kind: PersistentVolumeClaim
                        metadata: {name: data-%s-0}
                        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
                        """
                                .formatted(name));
        var pod =
                (Pod)
                        ensure(
                                journal,
                                """
                                apiVersion: v1
                                kind: Pod
                                metadata: {name: %1$s-0, labels: {journal: %1$s, generation: "%3$d"}}
                                spec:
                                  terminationGracePeriodSeconds: 1
                                  initContainers: [{name: prepare, image: "busybox:1", command: ["true"]}, %4$s]
                                  containers:
                                    - name: main
                                      image: busybox:1
                                      command:
                                        - sh
                                        - -c
                                        - |
                                          [ -s /data/name ] || { cat /proc/sys/kernel/random/uuid >/data/name; sync /data/name; }
                                          while sleep 1; do echo "$(date +%%s)000000 $(cat /data/name)" >>/commits/%2$s; done
                                      volumeMounts: [{name: data, mountPath: /data}, {name: commits, mountPath: /commits}]
                                  volumes:
                                    - {name: data, persistentVolumeClaim: {claimName: data-%1$s-0}}
                                    - {name: commits, hostPath: {path: /tmp/commits, type: DirectoryOrCreate}}
                                """
                                        .formatted(
                                                name,
                                                client.getNamespace(),
                                                generation,
                                                containers.substring(1, containers.length() - 1)));
        if (pod.isMarkedForDeletion()) {
            return;
        }
        if (!pod.getMetadata().getLabels().get("generation").equals(Long.toString(generation))) {
            client.resource(pod).delete();
        } else if (Readiness.isPodReady(pod)) {
            readyPods.add(pod.getMetadata().getUid());
        } else if (readyPods.remove(pod.getMetadata().getUid())) {
            client.resourceList(claim, pod).delete();
            System.out.println("replaced the pod and the claim of " + name);
        }
    }

    private HasMetadata ensure(GenericKubernetesResource owner, String manifest) {
        HasMetadata wanted = client.getKubernetesSerialization().unmarshal(manifest);
        wanted.getMetadata().setNamespace(client.getNamespace());
        wanted.addOwnerReference(owner).setController(true);
        HasMetadata live = client.resource(wanted).get();
        return live == null ? client.resource(wanted).create() : live;
    }
}

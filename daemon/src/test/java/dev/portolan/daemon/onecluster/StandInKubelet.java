package dev.portolan.daemon.onecluster;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Starts and removes the pods on all nodes of a cluster, without containers. */
final class StandInKubelet implements ResourceEventHandler<Pod>, AutoCloseable {
    /** The prefix of the images whose pods run, but never become ready. */
    static final String BROKEN = "broken";

    private static final Logger LOG = LoggerFactory.getLogger(StandInKubelet.class);
    private static final Duration START_TIME = Duration.ofMillis(700);

    private final KubernetesClient client;
    private final PodLedger ledger;
    private final ScheduledExecutorService worker = Executors.newSingleThreadScheduledExecutor();
    private final SharedIndexInformer<Pod> informer;

    /** The UIDs of the pods that have a node and are not being deleted. Only the worker uses it. */
    private final Set<String> admitted = new HashSet<>();

    StandInKubelet(KubernetesClient client, PodLedger ledger) {
        this.client = client;
        this.ledger = ledger;
        informer = client.pods().inAnyNamespace().inform(this);
    }

    @Override
    public void onAdd(Pod pod) {
        if (pod.getSpec().getNodeName() != null
                && !pod.getMetadata().getName().startsWith(App.PROBE)) {
            after(Duration.ZERO, () -> sync(pod));
        }
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
        onAdd(pod);
    }

    @Override
    public void onDelete(Pod pod, boolean isStateUnknown) {
        after(Duration.ZERO, () -> stop(pod));
    }

    private void sync(Pod pod) {
        if (pod.isMarkedForDeletion()) {
            stop(pod);
            // A StatefulSet's next pod has the same name.
            client.raw(
                    "/api/v1/namespaces/%s/pods/%s"
                            .formatted(
                                    pod.getMetadata().getNamespace(), pod.getMetadata().getName()),
                    "DELETE",
                    Map.of(
                            "gracePeriodSeconds",
                            0,
                            "preconditions",
                            Map.of("uid", pod.getMetadata().getUid())));
        } else if (Set.of("Succeeded", "Failed").contains(pod.getStatus().getPhase())) {
            stop(pod);
        } else if (admitted.add(pod.getMetadata().getUid())) {
            after(START_TIME, () -> start(pod));
        }
    }

    private void start(Pod pod) {
        if (!admitted.contains(pod.getMetadata().getUid())) {
            return;
        }
        boolean isReady = !PodLedger.imageOf(pod).startsWith(BROKEN);
        if (isReady) {
            ledger.onReady(pod);
        }
        String patch =
                """
                {"metadata": {"uid": "%s"}, "status": {"phase": "Running",
                  "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
                """
                        .formatted(
                                pod.getMetadata().getUid(),
                                isReady ? "True" : "False",
                                Instant.now());
        client.resource(pod)
                .subresource("status")
                .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch);
    }

    private void stop(Pod pod) {
        admitted.remove(pod.getMetadata().getUid());
        ledger.onStopped(pod);
    }

    private void after(Duration delay, Runnable step) {
        Runnable guarded =
                () -> {
                    try {
                        step.run();
                    } catch (KubernetesClientException e) {
                        boolean isGone = e.getCode() == 404 || e.getCode() == 409;
                        LOG.atLevel(isGone ? Level.DEBUG : Level.ERROR)
                                .log("event=pod-not-written", e);
                    }
                };
        var _ = worker.schedule(guarded, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        informer.close();
        worker.close();
    }
}

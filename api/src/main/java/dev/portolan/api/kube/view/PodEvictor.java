package dev.portolan.api.kube.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;
import dev.portolan.model.workload.DisruptionBudget;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/**
 * Evicts a pod through its member, which enforces its share of a disruption budget. If another
 * member holds the budget's disruptions, the evictor asks for one and waits briefly, except in a
 * dry run.
 */
record PodEvictor(ResourceStore store, MemberObjectSource objects, InstantSource clock) {
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int MAX_RETRIES = 10;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    MemberObjectSource.Reply evict(MemberObject pod, ResourceKey key, Document eviction)
            throws InterruptedException {
        MemberObjectSource.Reply reply = objects.evict(pod.member(), key, eviction);
        Optional<ResourceKey> budget =
                reply.code() == TOO_MANY_REQUESTS && !eviction.has("deleteOptions", "dryRun")
                        ? budgetOf(pod.content())
                        : Optional.empty();
        if (budget.filter(this::allowsDisruption).isEmpty()
                || !requestDisruption(pod.member(), budget.get())) {
            return reply;
        }
        for (int retry = 0;
                retry < MAX_RETRIES
                        && reply.code() == TOO_MANY_REQUESTS
                        && allowsDisruption(budget.get());
                retry++) {
            Thread.sleep(RETRY_DELAY);
            reply = objects.evict(pod.member(), key, eviction);
        }
        return reply;
    }

    private Optional<ResourceKey> budgetOf(Document pod) {
        Map<String, String> labels = pod.labels();
        return store.listLocal(ResourceType.DISRUPTION_BUDGETS, pod.namespace()).stream()
                .filter(budget -> DisruptionBudget.read(budget.content()).selects(labels))
                .map(StoredObject::key)
                .findFirst();
    }

    private boolean allowsDisruption(ResourceKey budget) {
        return store.getLocal(budget)
                .filter(found -> found.content().at("status", "disruptionsAllowed").asInt() > 0)
                .isPresent();
    }

    /**
     * Annotates the budget's copy, which the leader watches. Returns false if the member has none.
     */
    private boolean requestDisruption(ClusterName member, ResourceKey budget)
            throws InterruptedException {
        Document patch =
                Document.empty()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(
                                                DisruptionBudget.EVICTION_REQUESTED,
                                                Long.toString(clock.instant().getEpochSecond())));
        return objects.get(member, budget).flatMap(MemberObject::template).isPresent()
                && objects.patch(member, budget, "", patch, /* dryRun= */ false).isSuccess();
    }
}

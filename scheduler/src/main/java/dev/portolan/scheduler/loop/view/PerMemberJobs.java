package dev.portolan.scheduler.loop.view;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.DefaultServiceAccount;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.workload.PodTemplate;

import java.util.stream.Stream;

/**
 * Recognises the Jobs and bare Pods that prepare a cluster, and so must run in every member of
 * their policy. A Helm hook does if its chart grants it permissions just for the occasion, by a
 * binding that is a hook too: it then acts on the cluster's API, as one that creates a webhook's
 * certificate does. Other hooks, such as database migrations, must not be repeated.
 */
final class PerMemberJobs {
    private PerMemberJobs() {}

    static boolean includes(WorkloadRef ref, ClusterCache cache) {
        if (!ref.runsOnce()) {
            return false;
        }
        ResourceType type = ref.kind().equals("Job") ? ResourceType.JOBS : ResourceType.PODS;
        return cache.get(new ResourceKey(type, ref.namespace(), ref.name()))
                .map(StoredObject::content)
                .filter(job ->
                        job.optionalText(
                                        "metadata", "annotations", Autoscaler.PER_MEMBER_ANNOTATION)
                                .map("true"::equals)
                                .orElseGet(() ->
                                        HelmMetadata.isHook(job) && hasHookBinding(job, cache)))
                .isPresent();
    }

    private static boolean hasHookBinding(Document job, ClusterCache cache) {
        String account =
                PodTemplate.of(job)
                        .spec()
                        .path("serviceAccountName")
                        .asText(DefaultServiceAccount.NAME);
        String namespace = job.namespace().name();
        return Stream.concat(
                        cache.list(ResourceType.ROLE_BINDINGS, job.namespace()).stream(),
                        cache.list(ResourceType.CLUSTER_ROLE_BINDINGS, Namespace.NONE).stream())
                .filter(HelmMetadata::isHook)
                .flatMap(binding -> binding.items("subjects").stream())
                .anyMatch(subject ->
                        subject.path("kind").asText().equals("ServiceAccount")
                                && subject.path("name").asText().equals(account)
                                && subject.path("namespace").asText(namespace).equals(namespace));
    }
}

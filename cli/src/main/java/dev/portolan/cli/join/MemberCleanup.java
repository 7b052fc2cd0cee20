package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.cli.client.ClientException;
import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.gateway.GatewayObjects;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.members.summary.SummaryFormat;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ClaimRetention;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The cleanup of {@code portolan unjoin}, which removes a federation's objects and agent from a
 * cluster. Every step is idempotent.
 */
public record MemberCleanup(
        ClusterClient cluster, String federationUid, Consumer<String> progress) {
    /** Types whose deletion would destroy data, or objects that Portolan does not own. */
    private static final Set<ResourceType> NEVER_DELETED =
            Set.of(
                    ResourceType.VOLUME_CLAIMS,
                    ResourceType.VOLUMES,
                    ResourceType.CUSTOM_RESOURCE_DEFINITIONS);

    /**
     * Types that indicate the user's own objects in {@code portolan-system}. If any exist, the
     * namespace is not deleted.
     */
    private static final List<ResourceType> USER_TYPES =
            List.of(
                    ResourceType.DEPLOYMENTS,
                    ResourceType.STATEFUL_SETS,
                    ResourceType.DAEMON_SETS,
                    ResourceType.CRON_JOBS,
                    ResourceType.VOLUME_CLAIMS,
                    ResourceType.SECRETS);

    private static final Duration DELETION_TIMEOUT = Duration.ofMinutes(2);

    /** Removes the agent and the control cluster's access, so that nothing writes any more. */
    void revokeAccess() {
        Stream.of(
                        MemberManifests.access(),
                        MemberManifests.operators(),
                        MemberManifests.volumeAgent().reversed(),
                        MemberManifests.gateway().reversed(),
                        MemberManifests.standbyDns().reversed(),
                        MemberManifests.agent().reversed())
                .flatMap(List::stream)
                .map(ClusterClient::keyOf)
                .forEach(cluster::delete);
        progress.accept("removed the agent, the ServiceAccounts and their RBAC rules");
    }

    /**
     * Deletes the propagated objects, and removes Portolan's labels and annotations from those that
     * must stay. Namespaces and default ServiceAccounts stay, because the cluster's own users share
     * them.
     *
     * @param orphan true to keep the users' objects, and delete only those that Portolan generated,
     *     such as the Services of imports
     */
    public void releaseObjects(boolean orphan) {
        int deleted = 0;
        int retained = 0;
        for (ApiCatalog.Resource resource :
                cluster.connection().discover().preferredVersions().values()) {
            for (Document object : listPropagated(resource)) {
                var key = new ResourceKey(resource.type(), object.namespace(), object.name());
                if (NEVER_DELETED.contains(key.type())
                        || ManagedMetadata.isShared(key)
                        || ManagedMetadata.isWrittenOnlyByOthers(object)
                        || (orphan && !object.labels().containsKey(ManagedMetadata.DERIVED))) {
                    cluster.patch(key, patch -> ManagedMetadata.putRemoval(object, patch));
                    retained++;
                } else {
                    retainClaims(key, object);
                    cluster.delete(key);
                    deleted++;
                }
            }
        }
        progress.accept(
                "deleted %d propagated objects and left %d to the cluster; namespaces and volume claims always stay"
                        .formatted(deleted, retained));
    }

    /**
     * Removes the rest of the installation. A CRD stays while the cluster has objects of its kind.
     */
    void uninstall() throws InterruptedException {
        new CoreDnsForwarding(cluster).restore();
        stopGatewayPods();
        VolumeAgentRemoval.deleteBackupCredentials(cluster);
        List.of(
                        AgentObjects.HEARTBEAT,
                        new FederationUid(federationUid).leaderLease(),
                        AgentObjects.REPORT,
                        JoinToken.SECRET,
                        VolumeCertificates.MEMBER_SECRET,
                        MemberInstallation.KEY)
                .forEach(cluster::delete);
        SummaryFormat.KEYS.forEach(cluster::delete);
        List<ResourceKey> unused =
                MemberManifests.shared().stream()
                        .map(ClusterClient::keyOf)
                        .filter(key ->
                                cluster.get(key)
                                        .filter(MemberManifests::isInstalled)
                                        .filter(this::isUnused)
                                        .isPresent())
                        .toList();
        unused.forEach(cluster::delete);
        Optional<String> remaining =
                BlockerPoller.awaitCleared(
                        () ->
                                unused.stream()
                                        .filter(key -> cluster.get(key).isPresent())
                                        .findFirst()
                                        .map(key -> key + " is terminating"),
                        DELETION_TIMEOUT,
                        progress);
        if (remaining.isPresent()) {
            throw new ClientException(
                    remaining.get() + "; look at its finalizers and conditions in the member");
        }
        progress.accept("restored CoreDNS, and removed " + unused);
    }

    /**
     * Detaches the volume claims of a StatefulSet or a custom resource, so that the garbage
     * collector does not delete them with it.
     */
    private void retainClaims(ResourceKey key, Document object) {
        if (key.type().equals(ResourceType.STATEFUL_SETS)) {
            cluster.patch(
                    key,
                    patch ->
                            patch.withObject("/spec/persistentVolumeClaimRetentionPolicy")
                                    .put("whenDeleted", "Retain"));
        } else if (KindRegistry.member().byType(key.type()).isPresent()) {
            return;
        }
        Set<String> owners =
                ClaimRetention.claimOwners(
                        object,
                        cluster.connection()
                                .list(ResourceType.STATEFUL_SETS, key.namespace(), Map.of()));
        for (Document claim :
                cluster.connection().list(ResourceType.VOLUME_CLAIMS, key.namespace(), Map.of())) {
            if (claim.items("metadata", "ownerReferences").stream()
                    .anyMatch(owner -> owners.contains(owner.path("uid").asText()))) {
                List<JsonNode> kept = lastingOwners(claim, owner -> find(owner, claim.namespace()));
                cluster.patch(
                        ClusterClient.keyOf(claim),
                        patch ->
                                patch.withObject("/metadata")
                                        .putArray("ownerReferences")
                                        .addAll(kept));
            }
        }
    }

    /**
     * Returns the owners that certainly outlast the cleanup. A reference to any other, such as the
     * StatefulSet's pod, could take the claim with it.
     */
    static List<JsonNode> lastingOwners(
            Document claim, Function<JsonNode, Optional<Document>> owners) {
        return claim.items("metadata", "ownerReferences").stream()
                .filter(reference ->
                        owners.apply(reference)
                                .filter(owner ->
                                        owner.uid().equals(reference.path("uid").asText())
                                                && !ObjectFields.isTerminating(owner)
                                                && !owner.has("metadata", "ownerReferences")
                                                && !owner.has(
                                                        "metadata",
                                                        "labels",
                                                        ManagedMetadata.FEDERATION))
                                .isPresent())
                .toList();
    }

    private Optional<Document> find(JsonNode owner, Namespace namespace) {
        return cluster.connection()
                .findResource(owner.path("apiVersion").asText(), owner.path("kind").asText())
                .flatMap(resource ->
                        cluster.get(
                                new ResourceKey(
                                        resource.type(), namespace, owner.path("name").asText())));
    }

    private boolean isUnused(Document shared) {
        if (shared.kind().equals("Namespace")) {
            return USER_TYPES.stream()
                    .allMatch(type ->
                            cluster.connection().list(type, Namespace.SYSTEM, Map.of()).isEmpty());
        }
        return cluster.list(
                        new ResourceType(
                                shared.text("spec", "group"),
                                shared.text("spec", "names", "plural")))
                .isEmpty();
    }

    /**
     * Lists the objects that this federation propagated. Controllers copy the federation's label to
     * their children, so objects with an owner or without a content digest are excluded.
     */
    private List<Document> listPropagated(ApiCatalog.Resource resource) {
        MemberApi.Response probe =
                cluster.connection().api().get(resource.path("", "") + "?limit=1");
        if (!probe.isSuccess()) {
            if (!Set.of(403, 404, 405).contains(probe.code())) { // forbidden or not listable
                progress.accept(
                        "warning: " + resource.type() + " were not cleaned up: " + probe.message());
            }
            return List.of();
        }
        return cluster
                .connection()
                .list(
                        resource.type(),
                        Namespace.NONE,
                        Map.of(ManagedMetadata.FEDERATION, federationUid))
                .stream()
                .filter(object ->
                        federationUid.equals(object.labels().get(ManagedMetadata.FEDERATION))
                                && !ManagedMetadata.contentDigest(object).isEmpty()
                                && (!object.has("metadata", "ownerReferences")
                                        || object.labels().containsKey(ManagedMetadata.DERIVED)))
                .toList();
    }

    /**
     * A namespace that still has such a pod would terminate only after half of the pod's five
     * minutes of grace.
     */
    private void stopGatewayPods() throws InterruptedException {
        // After a timeout, the wait for the namespace reports the failure.
        var _ =
                BlockerPoller.awaitCleared(
                        () -> {
                            List<Document> pods =
                                    cluster.connection()
                                            .list(
                                                    ResourceType.PODS,
                                                    Namespace.SYSTEM,
                                                    Map.of(
                                                            "app.kubernetes.io/name",
                                                            GatewayObjects.NAME));
                            pods.stream().map(ClusterClient::keyOf).forEach(cluster::deletePodNow);
                            return pods.stream().findAny().map(_ -> "the gateway is stopping");
                        },
                        DELETION_TIMEOUT,
                        progress);
    }
}

package dev.portolan.daemon.join;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.daemon.client.ClientException;
import dev.portolan.members.Marks;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.apply.TemplateTypes;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Removes a federation's traces from a cluster. Every step can be repeated. */
record MemberCleanup(ClusterClient cluster, String federation, Consumer<String> progress) {
    /** Deleting these would destroy data, or objects of others. */
    private static final Set<ResourceType> NEVER_DELETED =
            Set.of(
                    ResourceType.NAMESPACES,
                    ResourceType.VOLUME_CLAIMS,
                    ResourceType.VOLUMES,
                    TemplateTypes.DEFINITIONS);

    private static final Duration DELETION_TIMEOUT = Duration.ofMinutes(2);

    /** Removes the agent and the control cluster's access, so that nothing writes any more. */
    void revokeAccess() {
        Stream.of(
                        MemberManifests.access(),
                        MemberManifests.agent().reversed(),
                        MemberManifests.pullOnly())
                .flatMap(List::stream)
                .map(ClusterClient::keyOf)
                .forEach(cluster::delete);
        progress.accept("removed the agent, the ServiceAccounts and their RBAC rules");
    }

    /**
     * @param orphan true to keep the propagated objects as the cluster's own
     */
    void releaseObjects(boolean orphan) {
        int deleted = 0;
        int kept = 0;
        for (ApiCatalog.Resource resource : cluster.connection().discover().preferred().values()) {
            for (Document object : propagated(resource)) {
                var key = new ResourceKey(resource.type(), object.namespace(), object.name());
                if (NEVER_DELETED.contains(key.type())
                        || (orphan && !object.labels().containsKey(Marks.DERIVED))) {
                    cluster.patch(key, MemberCleanup::removeMarks);
                    kept++;
                } else {
                    cluster.delete(key);
                    deleted++;
                }
            }
        }
        progress.accept(
                "deleted %d propagated objects and left %d to the cluster; namespaces and volume claims always stay"
                        .formatted(deleted, kept));
    }

    /**
     * Removes the rest of the installation. A CRD stays while the cluster has objects of its kind.
     */
    void uninstall() throws InterruptedException {
        new ClusterDns(cluster).restore();
        List.of(AgentObjects.HEARTBEAT, AgentObjects.REPORT, JoinToken.SECRET, Installation.KEY)
                .forEach(cluster::delete);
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
                Polling.until(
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
        progress.accept(
                "restored CoreDNS, and removed the namespace and the unused CRDs that the join had"
                        + " created");
    }

    private boolean isUnused(Document shared) {
        return shared.kind().equals("Namespace")
                || cluster.list(
                                new ResourceType(
                                        shared.text("spec", "group"),
                                        shared.text("spec", "names", "plural")))
                        .isEmpty();
    }

    /**
     * Controllers copy labels to the objects that they own; those have no content digest or an
     * owner.
     */
    private List<Document> propagated(ApiCatalog.Resource resource) {
        int status = cluster.connection().api().get(resource.path("", "") + "?limit=1").code();
        if (status == 403 || status == 404 || status == 405) {
            return List.of(); // not listable, or beyond the credentials' reach
        }
        return cluster
                .connection()
                .list(resource.type(), Namespace.NONE, Map.of(Marks.FEDERATION, federation))
                .stream()
                .filter(object ->
                        federation.equals(object.labels().get(Marks.FEDERATION))
                                && !Marks.content(object).isEmpty()
                                && !object.has("metadata", "ownerReferences"))
                .toList();
    }

    private static void removeMarks(ObjectNode patch) {
        patch.withObject("/metadata/labels").putNull(Marks.FEDERATION);
        List.of(Marks.CONTENT, Marks.REVISION, Marks.TERM)
                .forEach(patch.withObject("/metadata/annotations")::putNull);
    }
}

package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.members.health.ClusterIdentities;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.ResourceKey;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * One run of {@code portolan unjoin}. The member leaves the federation even if it is down; a second
 * run cleans it up when it is back.
 *
 * @param admin the cluster with the user's credentials; without them, the agent and its RBAC rules
 *     stay
 * @param orphan true to keep the propagated objects running
 * @param force true to delete them without waiting for replacements
 * @param destroyCopies true to delete the member's copies of protected volumes
 */
public record MemberUnjoin(
        ClusterName name,
        MemberRegistry registry,
        Optional<ClusterClient> admin,
        boolean orphan,
        boolean force,
        boolean destroyCopies,
        Consumer<String> progress) {
    /** Moves a member's workloads elsewhere, or throws {@link ClientException}. */
    @FunctionalInterface
    public interface Evacuation {
        void run() throws InterruptedException;
    }

    /**
     * Drains the member, unregisters it, and cleans it up.
     *
     * @param beforeChanges runs once the checks have passed
     * @return true if the cleanup is complete
     * @throws ClientException before any change, if the kubeconfig points to a different cluster
     */
    public boolean run(Runnable beforeChanges, Evacuation evacuation) throws InterruptedException {
        Optional<MemberCluster> member =
                admin.isPresent() ? registry.find(name) : Optional.of(registry.require(name));
        if (member.flatMap(found -> found.condition(MemberCluster.READY))
                .filter(ready -> ready.reason().equals("DuplicateCluster"))
                .isPresent()) {
            beforeChanges.run();
            unregister();
            return true; // The same cluster is also registered under another name, and its objects
            // belong to that member.
        }

        Optional<ClusterClient> stored =
                member.filter(found -> admin.isEmpty() && (found.isReady() || found.isListing()))
                        .flatMap(registry::open);
        try {
            Optional<ClusterClient> cluster =
                    admin.or(() -> stored).filter(client -> verifyIdentity(client, member));
            volumes().check(cluster, force);
            member.filter(_ -> !orphan && !force).ifPresent(MemberUnjoin::requireNoStrays);
            beforeChanges.run();
            if (member.isPresent() && !orphan && !force) {
                evacuate(member.get(), cluster.isPresent(), evacuation);
            }
            unregister();
            cleanUp(cluster);
            return cluster.isPresent() && admin.isPresent();
        } finally {
            stored.ifPresent(ClusterClient::close);
        }
    }

    /** No drain moves a stray, so the cleanup would delete what may be its only copy. */
    static void requireNoStrays(MemberCluster member) {
        if (member.isListing()) {
            throw new ClientException(
                    member.name()
                            + " is still being listed, so its copies are unknown. Try again when it"
                            + " is Ready, keep them with --orphan, or delete them with --force."
                            + " Nothing was changed.");
        }
        if (member.status().strays().stream().anyMatch(stray -> !stray.key().type().holdsData())) {
            throw new ClientException(
                    member.name()
                            + " has copies that no drain moves; see `portolan strays`. Take them"
                            + " over, keep them with --orphan, or delete them with --force. Nothing"
                            + " was changed.");
        }
    }

    private VolumeAgentRemoval volumes() {
        return new VolumeAgentRemoval(name, registry, destroyCopies, progress);
    }

    /** Skips the drain only if neither the control cluster nor this machine reaches the member. */
    private void evacuate(MemberCluster member, boolean reachableFromCli, Evacuation evacuation)
            throws InterruptedException {
        if (member.isReady()) {
            evacuation.run();
        } else if (reachableFromCli && member.wasEverReady()) {
            throw new ClientException(
                    name
                            + " is running but not Ready, so it cannot be drained. Repair it with"
                            + " `portolan join`, keep its workloads with --orphan, or delete them"
                            + " with --force");
        }
    }

    /** Returns false if the cluster does not answer, and throws if it is not this member. */
    private boolean verifyIdentity(ClusterClient cluster, Optional<MemberCluster> member) {
        try {
            String id = ClusterIdentities.readClusterId(cluster.connection()).orElse("none");
            String federation = registry.federationUid();
            if (registry.findByClusterId(id).filter(holder -> !holder.equals(name)).isPresent()
                    || member.map(found -> found.status().clusterId())
                            .filter(known -> !known.isEmpty() && !known.equals(id))
                            .isPresent()
                    || MemberInstallation.findIn(cluster)
                            .filter(found ->
                                    !found.member().equals(name)
                                            || !found.federation().equals(federation))
                            .isPresent()) {
                throw new ClientException(
                        cluster.server()
                                + " is not the member "
                                + name
                                + " of this federation; check --member-kubeconfig. Nothing was"
                                + " changed.");
            }
            return true;
        } catch (MemberException e) {
            if (e.reason() != MemberException.Reason.UNREACHABLE || member.isEmpty()) {
                throw e;
            }
            progress.accept("the cluster does not answer: " + e.getMessage());
            return false;
        }
    }

    private void unregister() {
        VolumeCertificates.revokeAll(registry, name);
        registry.delete(MemberCluster.key(name));
        ResourceKey secret = MemberRegistry.secretOf(name);
        if (registry.members().stream()
                .flatMap(other -> other.spec().credentialsRef().stream())
                .noneMatch(reference -> reference.key().equals(secret))) {
            registry.delete(secret);
        }
        progress.accept(name + " has left the federation");
    }

    private void cleanUp(Optional<ClusterClient> cluster) throws InterruptedException {
        String finishHint =
                " To finish, run:\n  portolan unjoin "
                        + name
                        + " --member-kubeconfig FILE"
                        + (orphan ? " --orphan" : "")
                        + (destroyCopies ? " " + VolumeAgentRemoval.FLAG : "");
        if (cluster.isEmpty()) {
            progress.accept(
                    "The cluster was not cleaned up, so its agent and any workloads still run"
                            + " there."
                            + finishHint);
            return;
        }
        var cleanup = new MemberCleanup(cluster.get(), registry.federationUid(), progress);
        if (admin.isPresent()) {
            volumes().purge(cluster.get());
            cleanup.revokeAccess();
            cleanup.releaseObjects(orphan);
            cleanup.uninstall();
        } else {
            cleanup.releaseObjects(orphan);
            progress.accept(
                    "Removing the agents with their copies of volumes, the RBAC rules and the"
                            + " change to CoreDNS needs your credentials."
                            + finishHint);
        }
    }
}

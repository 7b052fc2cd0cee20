package dev.portolan.replication.fake;

import dev.portolan.model.control.Term;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.ClaimMounts;
import dev.portolan.replication.agent.MemberVolumeApi;
import dev.portolan.replication.csiaddons.StorageApi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A fake member cluster with VolumeGroup objects in memory and a directory for each claim. */
public final class FakeVolumeMember implements MemberVolumeApi, ClaimMounts {
    private final Path claimsRoot;
    private final Map<String, Document> objects = new ConcurrentHashMap<>();
    private final Map<String, Bytes> claimSizes = new ConcurrentHashMap<>();
    private volatile boolean reachable = true;
    private volatile boolean hanging;
    private volatile Runnable beforeMount = () -> {};
    private Term highestTerm = new Term(0);

    public FakeVolumeMember(Path claimsRoot) {
        this.claimsRoot = claimsRoot;
    }

    public void setReachable(boolean value) {
        reachable = value;
    }

    /** Makes the control cluster's reads hang, as after a power cut that it has not noticed yet. */
    public void hang() {
        hanging = true;
    }

    boolean isHanging() {
        return hanging;
    }

    /** Runs an action whenever the agent looks up a claim's directory, on the agent's thread. */
    public void beforeMount(Runnable action) {
        beforeMount = action;
    }

    public boolean isReachable() {
        return reachable;
    }

    Optional<Document> get(String name) {
        return Optional.ofNullable(objects.get(name));
    }

    List<Document> documents() {
        return List.copyOf(objects.values());
    }

    void delete(String name) {
        objects.remove(name);
    }

    /** Applies a spec, or returns empty if the leader's term is stale, as real members do. */
    synchronized Optional<Document> apply(Document object, Term term) {
        if (term.compareTo(highestTerm) < 0) {
            return Optional.empty();
        }
        highestTerm = term;
        return Optional.of(
                objects.merge(
                        object.name(),
                        object,
                        (old, applied) ->
                                old.edit(root ->
                                        root.set("spec", applied.mutableCopy().get("spec")))));
    }

    @Override
    public List<VolumeGroup> listGroups() {
        requireReachable();
        return objects.values().stream().map(VolumeGroup::read).toList();
    }

    @Override
    public Optional<VolumeGroup> find(GroupName group) {
        requireReachable();
        return get(VolumeGroup.objectName(group)).map(VolumeGroup::read);
    }

    @Override
    public synchronized boolean updateStatus(
            GroupName group, Function<VolumeGroup, Optional<VolumeGroupStatus>> change) {
        Optional<VolumeGroupStatus> status = find(group).flatMap(change);
        status.ifPresent(next ->
                objects.computeIfPresent(
                        VolumeGroup.objectName(group),
                        (_, old) -> old.edit(root -> root.set("status", Json.tree(next)))));
        return status.isPresent();
    }

    @Override
    public Optional<Instant> nodeDownSince(String node) {
        return Optional.empty();
    }

    @Override
    public void ensureClaim(Namespace namespace, VolumeGroup.ClaimStorage storage) {
        requireReachable();
        createClaimDirectory(storage.claim());
        resize(storage.claim(), Bytes.parse(storage.size()));
    }

    public void resize(String claim, Bytes size) {
        claimSizes.put(claim, size);
    }

    @Override
    public Optional<Bytes> claimSize(Namespace namespace, String claim) {
        requireReachable();
        return Optional.ofNullable(claimSizes.get(claim));
    }

    @Override
    public StorageApi storage() {
        throw new ReplicationException("this member's storage mirrors no volumes");
    }

    public Path createClaimDirectory(String claim) {
        try {
            return Files.createDirectories(claimsRoot.resolve(claim));
        } catch (IOException e) {
            throw new ReplicationException("cannot create " + claim, e);
        }
    }

    @Override
    public Optional<Path> directory(Namespace namespace, String claim) {
        beforeMount.run();
        return Optional.of(claimsRoot.resolve(claim)).filter(Files::isDirectory);
    }

    private void requireReachable() {
        if (!reachable) {
            throw new ReplicationException("the member's API is unreachable");
        }
    }
}

package dev.portolan.replication.controller;

import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.Write;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.view.ApplicationViewReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Mirrors the members' RetainedCopies into the control cluster, and passes requests the other way:
 * a person's wish to purge, and the generations that running Restores need. An unreachable member
 * keeps its objects.
 */
final class RetainedCopyMirror {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedCopyMirror.class);

    /** Bounds what one member can add to the store. */
    private static final int MAX_PER_MEMBER = 1024;

    /** An object that outlives its grace period by this much belongs to a node that is gone. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private final ResourceStore store;
    private final MemberPort members;

    RetainedCopyMirror(ResourceStore store, MemberPort members) {
        this.store = store;
        this.members = members;
    }

    /** Mirrors all members, one after another. A failure waits for the next round. */
    void run(List<RecoveryOperation> operations, Term term, Instant now) {
        Map<ClusterName, MemberCluster> clusters = new HashMap<>();
        list(ResourceType.MEMBER_CLUSTERS, MemberCluster::read)
                .forEach(member -> clusters.put(member.name(), member));
        Map<ClusterName, List<RetainedCopy>> mirrored =
                list(ResourceType.RETAINED_COPIES, RetainedCopy::read).stream()
                        .collect(Collectors.groupingBy(copy -> copy.status().member()));
        var round = new Round(clusters, operations, term, now);
        for (ClusterName name : Sets.union(clusters.keySet(), mirrored.keySet())) {
            MemberCluster member = clusters.get(name);
            List<RetainedCopy> known = mirrored.getOrDefault(name, List.of());
            try {
                if (member == null || member.lacksApi(RetainedCopy.API)) {
                    known.forEach(this::forget);
                } else if (member.isReady()) {
                    mirror(name, known, round);
                }
            } catch (MemberException | StoreException | DocumentException e) {
                LOG.info(
                        "event=retained-copies-not-mirrored member={} reason=\"{}\"",
                        name,
                        e.getMessage());
            }
        }
    }

    private record Round(
            Map<ClusterName, MemberCluster> clusters,
            List<RecoveryOperation> operations,
            Term term,
            Instant now) {}

    private void mirror(ClusterName member, List<RetainedCopy> known, Round round) {
        Map<String, RetainedCopy> unseen =
                known.stream().collect(Collectors.toMap(RetainedCopy::name, copy -> copy));
        List<RetainedCopy> found =
                members
                        .list(member, ResourceType.RETAINED_COPIES, Namespace.NONE, Map.of())
                        .stream()
                        .filter(object -> object.text("status", "member").equals(member.value()))
                        .map(RetainedCopy::read)
                        .toList();
        for (RetainedCopy copy : withinLimit(found)) {
            Optional<RetainedCopy> mirror = Optional.ofNullable(unseen.remove(copy.name()));
            var wanted =
                    new RetainedCopy.Spec(
                            copy.spec().purge()
                                    || mirror.filter(stored -> stored.spec().purge()).isPresent(),
                            transferOf(copy, round));
            if (copy.status().keepUntil().plus(ABANDONED_AFTER).isBefore(round.now())) {
                members.delete(member, copy.key(), round.term());
            } else if (mirror.isEmpty()) {
                create(copy, round.now());
            } else if (!wanted.equals(copy.spec())) {
                members.apply(
                        member,
                        new RetainedCopy(copy.name(), wanted, copy.status()).specDocument(),
                        round.term());
                LOG.info(
                        "event=retained-copy-updated copy={} member={} purge={}",
                        copy.name(),
                        member,
                        wanted.purge());
            }
        }
        unseen.values().forEach(this::forget);
    }

    /** Takes one copy of each namespace in turn, so that no namespace crowds out another. */
    private static List<RetainedCopy> withinLimit(List<RetainedCopy> copies) {
        Map<Namespace, Integer> counts = new HashMap<>();
        Map<String, Integer> turns = new HashMap<>();
        copies.forEach(copy ->
                turns.put(copy.name(), counts.merge(copy.group().namespace(), 1, Integer::sum)));
        return copies.stream()
                .sorted(Comparator.comparing(copy -> turns.getOrDefault(copy.name(), 0)))
                .limit(MAX_PER_MEMBER)
                .toList();
    }

    private void create(RetainedCopy copy, Instant now) {
        store.write(
                Write.create(
                        copy.key(),
                        SystemObjects.create(
                                        ResourceType.PORTOLAN_GROUP + "/v1alpha1",
                                        RetainedCopy.KIND,
                                        copy.key(),
                                        now)
                                .edit(root -> root.set("status", Json.tree(copy.status())))));
    }

    private void forget(RetainedCopy copy) {
        store.write(new Write.Delete(copy.key(), Optional.empty()));
    }

    /** Returns the transfer that the oldest running Restore from this copy needs. */
    private Optional<RetainedCopy.Transfer> transferOf(RetainedCopy copy, Round round) {
        for (RecoveryOperation operation : round.operations()) {
            for (var chosen : operation.status().restorePoints().entrySet()) {
                if (operation.namespace().equals(copy.group().namespace())
                        && chosen.getValue()
                                .source()
                                .filter(source -> source.copy().equals(copy.name()))
                                .isPresent()) {
                    var group =
                            new GroupName(
                                    operation.namespace(),
                                    operation.spec().application(),
                                    chosen.getKey());
                    return operation
                            .status()
                            .target()
                            .map(round.clusters()::get)
                            .flatMap(primary -> receiverOf(primary, group))
                            .map(to ->
                                    new RetainedCopy.Transfer(chosen.getValue().generation(), to));
                }
            }
        }
        return Optional.empty();
    }

    private Optional<VolumeGroup.Target> receiverOf(MemberCluster primary, GroupName group) {
        return members.get(primary.name(), ApplicationViewReader.volumeGroupKey(group))
                .map(object -> VolumeGroup.read(object).status())
                .filter(status -> status.receiverPort() > 0)
                .map(status ->
                        new VolumeGroup.Target(
                                primary.name(),
                                status.agentAddress(primary),
                                status.receiverPort()));
    }

    /**
     * Lists a type, without the objects that cannot be read; their own controllers report those.
     */
    private <T> List<T> list(ResourceType type, Function<Document, T> reader) {
        List<T> objects = new ArrayList<>();
        for (StoredObject stored :
                store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items()) {
            try {
                objects.add(reader.apply(stored.content()));
            } catch (DocumentException e) {
                LOG.debug("event=unreadable object=\"{}\"", stored.key());
            }
        }
        return objects;
    }
}

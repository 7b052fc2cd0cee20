package dev.portolan.replication.controller;

import dev.portolan.controller.Informer;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.WatchEvent;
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
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Mirrors the members' RetainedCopies into the control cluster, and passes requests the other way:
 * a person's wish to purge, and the generations that running Restores need. The key is the member.
 * An unreachable one keeps its objects.
 */
final class RetainedCopyMirror implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedCopyMirror.class);

    /** With {@link #MAX_BYTES}, this bounds what one member can add to the store. */
    private static final int MAX_PER_MEMBER = 1024;

    /** A copy with the longest list of generations has about half of this, as JSON. */
    private static final int MAX_BYTES = 64 << 10;

    /** An object that outlives its grace period by this much belongs to a node that is gone. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private final ReplicationControllers.Ports ports;
    private final MemberPort members;
    private final ApplicationViewReader reader;
    private final Duration interval;
    private final Term term;
    private final Set<ClusterName> withUnproven = ConcurrentHashMap.newKeySet();

    private final Informer<RetainedCopy> mirrored =
            new Informer<>(object -> Optional.of(RetainedCopy.read(object.content())));
    private final Informer<RetainedCopy>.Index<ResourceKey> byMember =
            mirrored.indexBy(RetainedCopyMirror::memberOf);

    RetainedCopyMirror(
            ReplicationControllers.Ports ports,
            ApplicationViewReader reader,
            Duration interval,
            Term term) {
        this.ports = ports;
        members = ports.members();
        this.reader = reader;
        this.interval = interval;
        this.term = term;
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.RETAINED_COPIES, ResourceType.MEMBER_CLUSTERS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        if (event.object().key().type().equals(ResourceType.RETAINED_COPIES)) {
            mirrored.observe(event).forEach(copy -> enqueue.accept(memberOf(copy)));
        } else if (event.type() != WatchEvent.Type.MODIFIED) {
            enqueue.accept(event.object().key());
        }
    }

    private static ResourceKey memberOf(RetainedCopy copy) {
        return MemberCluster.key(copy.status().member());
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        List<RetainedCopy> known = byMember.get(key);
        Optional<MemberCluster> member = ports.member(key);
        if (member.isEmpty() || member.get().lacksApi(RetainedCopy.API)) {
            known.forEach(this::forget);
        } else if (member.get().isReady()
                && members.isConnected(member.get().name())
                && !isAtRest(member.get().name(), known)) {
            mirror(member.get().name(), known);
        }
        return member.isEmpty() ? ReconcileResult.DONE : ReconcileResult.after(interval);
    }

    /**
     * Returns true if the member's watch shows the mirrored copies, and none of them needs an act.
     */
    private boolean isAtRest(ClusterName member, List<RetainedCopy> known) {
        return members.cached(member, ResourceType.RETAINED_COPIES)
                        .filter(cache ->
                                Set.copyOf(proven(member, read(cache.values(), member)))
                                        .equals(Set.copyOf(known)))
                        .isPresent()
                && known.stream().noneMatch(this::isAbandoned)
                && known.stream()
                        .map(copy -> copy.group().namespace())
                        .distinct()
                        .allMatch(namespace -> reader.unfinishedOperations(namespace).isEmpty());
    }

    private static List<RetainedCopy> read(Collection<Document> objects, ClusterName member) {
        return objects.stream()
                .filter(object -> object.text("status", "member").equals(member.value()))
                .map(RetainedCopy::read)
                .toList();
    }

    /** A restore would believe the dates of a copy, so any member could supply the newest. */
    private List<RetainedCopy> proven(ClusterName member, List<RetainedCopy> copies) {
        var key = FederationKey.in(ports.store());
        List<RetainedCopy> proven =
                copies.stream()
                        .filter(copy ->
                                copy.statusDocument().toBytes().length <= MAX_BYTES
                                        && copy.isProven(key))
                        .toList();
        if (proven.size() == copies.size()) {
            withUnproven.remove(member);
        } else if (withUnproven.add(member)) {
            String message =
                    "%d of its RetainedCopies are too large or have no grant of this federation, and cannot be restored"
                            .formatted(copies.size() - proven.size());
            LOG.warn("event=retained-copies-ignored member={} reason=\"{}\"", member, message);
            ports.get(MemberCluster.key(member))
                    .ifPresent(stored ->
                            ports.events()
                                    .record(
                                            stored,
                                            EventSink.Severity.Warning,
                                            "UnknownRetainedCopies",
                                            message));
        }
        return proven;
    }

    private boolean isAbandoned(RetainedCopy copy) {
        return copy.status().keepUntil().plus(ABANDONED_AFTER).isBefore(ports.clock().instant());
    }

    private void mirror(ClusterName member, List<RetainedCopy> known) {
        Map<Namespace, List<RecoveryOperation>> operations = new HashMap<>();
        Map<String, RetainedCopy> unseen =
                known.stream().collect(Collectors.toMap(RetainedCopy::name, copy -> copy));
        List<Document> found =
                members.list(member, ResourceType.RETAINED_COPIES, Namespace.NONE, Map.of());
        Map<String, String> uids =
                found.stream().collect(Collectors.toMap(Document::name, Document::uid));
        for (RetainedCopy copy :
                NamespaceTurns.take(
                        proven(member, read(found, member)),
                        next -> next.group().namespace(),
                        MAX_PER_MEMBER)) {
            Optional<RetainedCopy> mirror = Optional.ofNullable(unseen.remove(copy.name()));
            var wanted =
                    new RetainedCopy.Spec(
                            copy.spec().purge()
                                    || mirror.filter(stored -> stored.spec().purge()).isPresent(),
                            transferOf(
                                    copy,
                                    operations.computeIfAbsent(
                                            copy.group().namespace(),
                                            reader::unfinishedOperations)));
            if (isAbandoned(copy)) {
                var read = TemplateRef.of(copy.key(), uids.getOrDefault(copy.name(), ""));
                members.delete(member, copy.key(), RemovalCause.Reason.Expired.of(read), term);
            } else if (mirror.isEmpty()) {
                create(copy, ports.clock().instant());
            } else if (!wanted.equals(copy.spec())) {
                members.apply(
                        member,
                        new RetainedCopy(copy.name(), wanted, copy.status()).specDocument(),
                        term);
                LOG.info(
                        "event=retained-copy-updated copy={} member={} purge={}",
                        copy.name(),
                        member,
                        wanted.purge());
            }
        }
        unseen.values().forEach(this::forget);
    }

    private void create(RetainedCopy copy, Instant now) {
        ports.store()
                .write(
                        Write.create(
                                copy.key(),
                                SystemObjects.create(
                                                ResourceType.PORTOLAN_GROUP + "/v1alpha1",
                                                RetainedCopy.KIND,
                                                copy.key(),
                                                now)
                                        .edit(root ->
                                                root.set("status", Json.tree(copy.status())))));
    }

    private void forget(RetainedCopy copy) {
        ports.store().write(new Write.Delete(copy.key(), Optional.empty()));
    }

    /** Returns the transfer that the oldest running Restore from this copy needs. */
    private Optional<RetainedCopy.Transfer> transferOf(
            RetainedCopy copy, List<RecoveryOperation> operations) {
        for (RecoveryOperation operation : operations) {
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
                            .map(MemberCluster::key)
                            .flatMap(ports::member)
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
}

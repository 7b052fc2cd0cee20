package dev.portolan.replication.fake;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A {@link MemberPort} over {@link FakeVolumeMember} instances. It holds only VolumeGroups. */
public record FakeVolumeMemberPort(Map<ClusterName, FakeVolumeMember> members)
        implements MemberPort {
    @Override
    public boolean isConnected(ClusterName member) {
        return members.containsKey(member) && members.get(member).isReachable();
    }

    @Override
    public Optional<Document> get(ClusterName member, ResourceKey key) {
        if (requireReachable(member).isHanging()) {
            try {
                Thread.sleep(Duration.ofMinutes(1));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MemberException(member, MemberException.Reason.UNREACHABLE, "timed out");
            }
        }
        requireReachable(member).reads().incrementAndGet();
        return requireReachable(member).get(key.name());
    }

    @Override
    public List<Document> list(
            ClusterName member,
            ResourceType type,
            Namespace namespace,
            Map<String, String> labels) {
        Optional.ofNullable(members.get(member))
                .ifPresent(found -> found.reads().incrementAndGet());
        return requireReachable(member).documents(type);
    }

    @Override
    public Document apply(ClusterName member, Document object, Term term) {
        return requireReachable(member)
                .apply(object, term)
                .orElseThrow(() ->
                        new MemberException(
                                member, MemberException.Reason.FENCED, "stale leader term"));
    }

    @Override
    public void delete(ClusterName member, ResourceKey key, RemovalCause cause, Term term) {
        requireReachable(member).delete(key.name());
    }

    private FakeVolumeMember requireReachable(ClusterName name) {
        FakeVolumeMember member = members.get(name);
        if (member == null || !member.isReachable()) {
            throw new MemberException(name, MemberException.Reason.UNREACHABLE, "no response");
        }
        return member;
    }

    @Override
    public Optional<Map<ResourceKey, Document>> cached(ClusterName member, ResourceType type) {
        return Optional.ofNullable(members.get(member))
                .filter(FakeVolumeMember::isReachable)
                .map(found -> found.watched(type));
    }

    @Override
    public ResourceStore.Subscription subscribe(Consumer<ResourceKey> listener) {
        List<ResourceStore.Subscription> all =
                members.values().stream().map(member -> member.changes.add(listener)).toList();
        return () -> all.forEach(ResourceStore.Subscription::close);
    }
}

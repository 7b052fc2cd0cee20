package dev.portolan.control.engines.atomix;

import dev.portolan.model.control.NodeAddress;

import io.atomix.cluster.ClusterMembershipEventListener;
import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.utils.net.Address;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * An Atomix membership service with a fixed list of nodes. Failure detection is left to Raft:
 * Atomix's gossip could declare a node dead, which would close sessions and start elections.
 */
final class StaticMembership implements ClusterMembershipService {
    private final Member local;
    private final Map<MemberId, Member> members = new HashMap<>();

    StaticMembership(NodeAddress self, Collection<NodeAddress> peers) {
        for (NodeAddress peer : peers) {
            Member member =
                    Member.member(
                            MemberId.from(peer.node().value()),
                            Address.from(peer.host(), peer.port()));
            members.put(member.id(), member);
        }
        Member selfMember = members.get(MemberId.from(self.node().value()));
        if (selfMember == null) {
            throw new IllegalArgumentException("node " + self.node() + " is not among its peers");
        }
        this.local = selfMember;
    }

    @Override
    public Member getLocalMember() {
        return local;
    }

    @Override
    public Set<Member> getMembers() {
        return Set.copyOf(members.values());
    }

    @Override
    public @Nullable Member getMember(MemberId id) {
        return members.get(id);
    }

    @Override
    public void addListener(ClusterMembershipEventListener listener) {
        // The membership never changes.
    }

    @Override
    public void removeListener(ClusterMembershipEventListener listener) {
        // The membership never changes.
    }
}

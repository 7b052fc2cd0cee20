package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The vote tally of one election or PreVote round in which this node is the candidate.
 */
final class Candidacy {
    private final long term;
    private final boolean isTrial;

    /**
 * The disk ID of each node that granted its vote.
 */
    private final Map<NodeName, Long> ayes = new HashMap<>();

    /**
 * The nodes that responded, with a grant or a rejection.
 */
    private final Set<NodeName> heard = new HashSet<>();

    /**
 * Starts a tally.
 * @param term the term in which this node would lead
 */
    Candidacy(long term, boolean isTrial) {
        this.term = term;
        this.isTrial = isTrial;
    }

    long term() {
        return term;
    }

    boolean isTrial() {
        return isTrial;
    }

    Map<NodeName, Long> ayes() {
        return ayes;
    }

    List<NodeName> silent(Members members) {
        return members.voters().stream().map(Member::id).filter(id -> !heard.contains(id)).toList();
    }

    void count(NodeName from, Message.Vote vote) {
        heard.add(from);
        if (vote.granted() && vote.trial() == isTrial && vote.term() == term) {
            ayes.put(from, vote.disk());
        }
    }

    /**
 * Returns true if the response denies a real vote in this term, which suggests a rival candidate.
 */
    boolean isRefusedBy(Message.Vote vote) {
        return !isTrial && !vote.trial() && !vote.granted() && vote.term() == term;
    }

    /**
 * Returns true if a quorum has granted its vote. The bootstrap election must be unanimous: a node that lost its disk looks like a new one, and together with another empty node it could otherwise bootstrap the cluster a second time.
 */
    boolean isWon(Members members) {
        return members.areKnown()
                ? members.isMajority(this::isAye)
                : members.voters().stream().allMatch(this::isAye);
    }

    private boolean isAye(Member member) {
        Long disk = ayes.get(member.id());
        return disk != null && member.isKnownBy(disk);
    }
}

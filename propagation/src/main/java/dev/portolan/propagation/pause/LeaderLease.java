package dev.portolan.propagation.pause;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Leader;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatterBuilder;
import java.util.List;
import java.util.Locale;

/**
 * The Lease in which a leader announces itself to a member. The log records each announcement
 * first, so one that the log lacks proves that the state is stale. Pure.
 *
 * <p>An announcement is signed with the UID of the MemberCluster, which the member does not learn.
 * So no member can pause the federation.
 */
record LeaderLease(Document object) {
    /** The number of leaders that the log remembers. */
    static final int MAX_LEADERS = 32;

    private static final String SIGNATURE = "portolan.dev/signature";

    static LeaderLease of(
            ResourceKey key, Leader leader, String memberUid, Duration duration, Instant now) {
        ObjectNode root = ObjectSkeleton.of("coordination.k8s.io/v1", "Lease", key);
        root.withObject("/metadata/annotations")
                .put(ManagedMetadata.TERM, Long.toString(leader.term()))
                .put(ManagedMetadata.REVISION, Long.toString(leader.revision()))
                .put(SIGNATURE, sign(leader, memberUid));
        root.putObject("spec")
                .put("holderIdentity", leader.id())
                .put("leaseDurationSeconds", Math.max(1, duration.toSeconds()))
                .put(
                        "renewTime",
                        new DateTimeFormatterBuilder()
                                .appendInstant(6)
                                .toFormatter(Locale.ROOT)
                                .format(now));
        return new LeaderLease(Document.wrap(root));
    }

    Leader leader() {
        return new Leader(
                object.text("spec", "holderIdentity"),
                ManagedMetadata.term(object).map(Term::value).orElse(0L),
                ManagedMetadata.revision(object).map(Revision::value).orElse(0L));
    }

    Duration duration() {
        return Duration.ofSeconds(object.at("spec", "leaseDurationSeconds").asInt());
    }

    /**
     * Returns true if this is a genuine announcement that a state neither knows nor has superseded.
     */
    boolean overtakes(ControlState.Status state, String memberUid) {
        Leader announced = leader();
        List<Leader> known = state.leaders();
        long oldestTerm =
                known.size() < MAX_LEADERS ? state.resumeTerm() : known.getFirst().term() + 1;
        return announced.term() >= oldestTerm
                && known.stream()
                        .noneMatch(leader ->
                                leader.id().equals(announced.id())
                                        && leader.revision() >= announced.revision())
                && object.text("metadata", "annotations", SIGNATURE)
                        .equals(sign(announced, memberUid));
    }

    private static String sign(Leader leader, String memberUid) {
        return Hashing.hmacSha256(("member " + memberUid).getBytes(UTF_8))
                .hashString(leader.id() + " " + leader.term() + " " + leader.revision(), UTF_8)
                .toString();
    }
}

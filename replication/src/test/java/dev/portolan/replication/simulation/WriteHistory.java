package dev.portolan.replication.simulation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The invariant checker of the fencing simulation. Records events in true time order, and checks
 * that each epoch has one writer, writes never go back to an older epoch, at most one gate is open,
 * and every promotion starts from a prefix of the earlier writes.
 *
 * <p>A grant allows one member to write a volume, under an increasing fencing token (epoch). A
 * promotion is that member's takeover, and an open gate means that a member accepts writes.
 */
final class WriteHistory {
    private final long seed;
    private final Map<Long, ClusterName> writers = new HashMap<>();
    private final Map<Long, Grant> grants = new HashMap<>();

    /** After a restore, the log fills its missing epochs with the newest primary. */
    private final Map<Long, List<ClusterName>> grantees = new HashMap<>();

    /** For each epoch, the initial volume content followed by that epoch's writes. */
    private final Map<Long, List<Integer>> contentByEpoch = new HashMap<>();

    /** The fewest writes in any snapshot with a number, since a deposed primary may reuse one. */
    private final Map<Generation, Integer> writesBySnapshot = new HashMap<>();

    private final List<String> violations = new ArrayList<>();
    private long highestEpoch;
    private int writeCount;

    WriteHistory(long seed) {
        this.seed = seed;
    }

    void recordGrant(Grant grant) {
        grants.put(grant.epoch().value(), grant);
        grantees.computeIfAbsent(grant.epoch().value(), _ -> new ArrayList<>())
                .add(grant.primary());
    }

    void recordWrite(long nowMillis, ClusterName member, long epoch, int value) {
        writeCount++;
        if (epoch < highestEpoch) {
            addViolation(
                    nowMillis,
                    member + " wrote under epoch " + epoch + " after epoch " + highestEpoch);
        }
        highestEpoch = Math.max(highestEpoch, epoch);
        ClusterName writer = writers.computeIfAbsent(epoch, key -> member);
        if (!writer.equals(member)) {
            addViolation(nowMillis, member + " wrote in epoch " + epoch + ", and so did " + writer);
        }
        if (!grantees.getOrDefault(epoch, List.of()).contains(member)) {
            addViolation(nowMillis, member + " wrote without the grant of epoch " + epoch);
        }
        contentByEpoch.computeIfAbsent(epoch, key -> new ArrayList<>()).add(value);
    }

    void recordSnapshot(Generation number, int writes) {
        writesBySnapshot.merge(number, writes, Math::min);
    }

    void recordOpenGates(long nowMillis, List<ClusterName> open) {
        if (open.size() > 1) {
            addViolation(nowMillis, "gates open at once on " + open);
        }
    }

    void recordPromotion(long nowMillis, ClusterName member, long epoch, List<Integer> content) {
        List<Integer> before = contentByEpoch.getOrDefault(previousEpoch(epoch), List.of());
        if (content.size() > before.size() || !before.subList(0, content.size()).equals(content)) {
            addViolation(
                    nowMillis,
                    member + " was promoted with content that is not a prefix of the history");
        }
        Grant grant = grants.get(epoch);
        if (content.size() < writesBySnapshot.getOrDefault(grant.floor(), 0)) {
            addViolation(
                    nowMillis, member + " was promoted with less than generation " + grant.floor());
        }
        if (grant.reason().endsWith("nothing is lost") && content.size() != before.size()) {
            addViolation(
                    nowMillis,
                    "a planned move lost " + (before.size() - content.size()) + " writes");
        }
        contentByEpoch.put(epoch, new ArrayList<>(content));
    }

    /** Returns the latest earlier epoch that had a promotion or a write, or 0. */
    private long previousEpoch(long epoch) {
        return contentByEpoch.keySet().stream()
                .filter(candidate -> candidate < epoch)
                .max(Long::compare)
                .orElse(0L);
    }

    void addViolation(long nowMillis, String description) {
        // Later violations usually follow from the first.
        if (violations.isEmpty()) {
            violations.add("seed " + seed + " at " + nowMillis + " ms: " + description);
        }
    }

    List<String> violations() {
        return violations;
    }

    int writeCount() {
        return writeCount;
    }

    List<String> reasons() {
        return grants.values().stream().map(Grant::reason).toList();
    }
}

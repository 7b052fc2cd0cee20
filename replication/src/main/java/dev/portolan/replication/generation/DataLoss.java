package dev.portolan.replication.generation;

import com.google.common.collect.Comparators;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot that has less than half of the data of an earlier one, as after {@code rm -rf}. Its
 * three generations are exempt from retention, so every member finds the loss again in its own
 * list, and stores no mark.
 *
 * @param fullest the largest generation since the previous loss; a deletion may span several
 *     snapshots
 * @param predecessor the generation just before {@code shrunken}; often the same as {@code fullest}
 */
record DataLoss(
        GenerationManifest fullest, GenerationManifest predecessor, GenerationManifest shrunken) {
    /** Bounds the generations of a volume that is filled and emptied all the time. */
    private static final int MAX_NEWEST_AND_LARGEST = 2;

    /**
     * Returns the newest and the largest losses within a period before the newest generation. Pure.
     *
     * @param generations newest first, like the result
     * @param horizon stands in for a later time of the newest generation
     */
    static List<DataLoss> find(
            List<GenerationManifest> generations, Duration period, Instant horizon) {
        if (generations.isEmpty()) {
            return List.of();
        }
        Instant start =
                Comparators.min(generations.getFirst().snapshotTime(), horizon).minus(period);
        List<DataLoss> losses = new ArrayList<>();
        GenerationManifest fullest = generations.getLast();
        GenerationManifest predecessor = fullest;
        for (GenerationManifest next : generations.reversed()) {
            boolean shrank = 2 * next.pageCount() < fullest.pageCount();
            if (shrank && next.snapshotTime().isAfter(start)) {
                losses.addFirst(new DataLoss(fullest, predecessor, next));
            }
            fullest = (shrank || next.pageCount() >= fullest.pageCount()) ? next : fullest;
            predecessor = next;
        }
        Set<DataLoss> kept =
                losses.stream()
                        .sorted(Comparator.comparingLong(loss -> -loss.fullest().pageCount()))
                        .limit(MAX_NEWEST_AND_LARGEST)
                        .collect(Collectors.toCollection(HashSet::new));
        losses.stream().limit(MAX_NEWEST_AND_LARGEST).forEach(kept::add);
        return losses.stream().filter(kept::contains).toList();
    }

    Stream<GenerationManifest> generations() {
        return Stream.of(fullest, predecessor, shrunken);
    }

    /**
     * Returns the generation to restore: the predecessor, unless the deletion had already begun in
     * it.
     */
    GenerationManifest lastGood() {
        return 10 * predecessor.pageCount() >= 9 * fullest.pageCount() ? predecessor : fullest;
    }
}

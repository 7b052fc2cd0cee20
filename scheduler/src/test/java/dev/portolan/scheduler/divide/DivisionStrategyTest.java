package dev.portolan.scheduler.divide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.AbstractList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Tests that the strategies for dividing replicas among clusters assign all that fit, respect
 * capacity, and avoid needless moves. A {@code DivisionSlot} is one cluster: its capacity in
 * replicas, its current replicas and its weight. Slots are listed best-ranked first, and a result
 * gives the replicas of each.
 */
final class DivisionStrategyTest {
    private static final List<DivisionStrategy> STRATEGIES =
            List.of(
                    new WeightedDivision(),
                    new CapacityDivision(),
                    new PackDivision(),
                    new EvenDivision());

    @Test
    void dividesByWeightWithinCapacity() {
        assertThat(
                        new WeightedDivision()
                                .divide(10, slots(new int[] {2, 100, 100}, new int[] {8, 1, 1})))
                .containsExactly(2, 4, 4);
    }

    @Test
    void scalesUpByFreeCapacityWithoutMovingReplicas() {
        List<DivisionSlot> slots = List.of(new DivisionSlot(10, 9, 1), new DivisionSlot(7, 1, 1));

        assertThat(new CapacityDivision().divide(13, slots)).containsExactly(9, 4);
    }

    @Test
    void scalesDownProportionally() {
        List<DivisionSlot> slots = List.of(new DivisionSlot(10, 8, 1), new DivisionSlot(10, 4, 1));

        assertThat(new CapacityDivision().divide(6, slots)).containsExactly(4, 2);
    }

    @Test
    void packsIntoTheFewestAndBestClusters() {
        assertThat(new PackDivision().divide(12, slots(new int[] {3, 8, 10, 9})))
                .containsExactly(3, 0, 9, 0);
        assertThat(new PackDivision().divide(17, slots(new int[] {3, 8, 10, 9})))
                .containsExactly(0, 8, 9, 0);
    }

    @Test
    void fillsTheClustersThatItUsesBeforeItOpensAnother() {
        List<DivisionSlot> slots = List.of(new DivisionSlot(10, 8, 1), new DivisionSlot(100, 0, 1));

        assertThat(new PackDivision().divide(12, slots)).containsExactly(10, 2);
        assertThat(new PackDivision().divide(9, slots)).containsExactly(9, 0);
    }

    @Test
    void repacksOntoAClusterThatRanksAboveTheOnesInUse() {
        List<DivisionSlot> slots = List.of(new DivisionSlot(100, 0, 1), new DivisionSlot(10, 8, 1));

        assertThat(new PackDivision().divide(8, slots)).containsExactly(8, 0);
    }

    @Test
    void evenDivisionLeavesTheRemainderInPlace() {
        List<DivisionSlot> slots =
                List.of(
                        new DivisionSlot(9, 1, 1),
                        new DivisionSlot(9, 2, 1),
                        new DivisionSlot(9, 1, 1));

        assertThat(new EvenDivision().divide(4, slots)).containsExactly(1, 2, 1);
    }

    @Test
    void minimumSpreadTakesFromTheFullestSlot() {
        int[] shares = {6, 0, 2, 0};
        MinimumSpread.ensureMinSlots(shares, slots(new int[] {9, 9, 9, 0}), 4);

        assertThat(shares).containsExactly(5, 1, 2, 0);
    }

    @Test
    void limitingSkewLeavesTheRemainderInPlace() {
        int[] shares = {4, 4, 9};
        ShareBounds.limitSkew(
                shares,
                List.of(
                        new DivisionSlot(9, 5, 1),
                        new DivisionSlot(9, 6, 1),
                        new DivisionSlot(9, 6, 1)),
                1);

        assertThat(shares).containsExactly(5, 6, 6);
    }

    @Test
    void raisesSlotsThatAlreadyMetTheirMinimumFirst() {
        int[] shares = {1, 1, 1};
        List<DivisionSlot> slots =
                List.of(
                        new DivisionSlot(9, 1, 1),
                        new DivisionSlot(9, 2, 1),
                        new DivisionSlot(9, 0, 1));
        ShareBounds.raiseToFloors(shares, slots, new int[] {2, 2, 2}, 0);

        assertThat(shares).containsExactly(1, 2, 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void assignsAllReplicasThatFitAndNeverExceedsCapacity(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            List<DivisionSlot> slots = randomSlots(random);
            int replicas = random.nextInt(60);
            long capacity = slots.stream().mapToLong(DivisionSlot::cap).sum();
            for (DivisionStrategy division : STRATEGIES) {
                int[] shares = division.divide(replicas, slots);
                assertThat(IntStream.of(shares).sum())
                        .as("%s of %s over %s", division.getClass(), replicas, slots)
                        .isEqualTo((int) Math.min(replicas, capacity));
                for (int i = 0; i < shares.length; i++) {
                    assertThat(shares[i]).isBetween(0, slots.get(i).cap());
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void scalingUpNeverShrinksAShare(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            List<DivisionSlot> slots =
                    randomSlots(random).stream()
                            .map(slot -> new DivisionSlot(slot.cap(), 0, slot.weight()))
                            .toList();
            int replicas = random.nextInt(60);
            for (DivisionStrategy division : STRATEGIES) {
                int[] before = division.divide(replicas, slots);
                List<DivisionSlot> occupied =
                        IntStream.range(0, before.length)
                                .mapToObj(i ->
                                        new DivisionSlot(
                                                slots.get(i).cap(),
                                                before[i],
                                                slots.get(i).weight()))
                                .sorted((first, second) ->
                                        Boolean.compare(second.current() > 0, first.current() > 0))
                                .toList();
                int[] repeated = division.divide(replicas, occupied);
                int[] scaledUp = division.divide(replicas + 1 + random.nextInt(5), occupied);
                for (int i = 0; i < before.length; i++) {
                    assertThat(repeated[i])
                            .as("unchanged %s", occupied)
                            .isEqualTo(occupied.get(i).current());
                    assertThat(scaledUp[i])
                            .as("scaled up from %s", occupied)
                            .isGreaterThanOrEqualTo(occupied.get(i).current());
                }
            }
        }
    }

    private static List<DivisionSlot> randomSlots(Random random) {
        return IntStream.range(0, 1 + random.nextInt(8))
                .mapToObj(i ->
                        new DivisionSlot(
                                1 + random.nextInt(12), random.nextInt(8), 1 + random.nextInt(5)))
                .toList();
    }

    private static List<DivisionSlot> slots(int[] caps) {
        return slots(caps, IntStream.of(caps).map(cap -> 1).toArray());
    }

    private static List<DivisionSlot> slots(int[] caps, int[] weights) {
        return IntStream.range(0, caps.length)
                .mapToObj(i -> new DivisionSlot(caps[i], 0, weights[i]))
                .toList();
    }

    @Test
    void scalesDownOntoTheFewestClustersWithoutStartingAReplica() {
        List<DivisionSlot> slots = List.of(new DivisionSlot(20, 4, 1), new DivisionSlot(20, 8, 1));
        for (DivisionStrategy packed :
                List.of(new PackDivision(), new NonDisruptiveDivision(new PackDivision()))) {
            assertThat(packed.divide(8, slots)).containsExactly(0, 8);
            assertThat(packed.divide(5, slots)).containsExactly(0, 5);
            assertThat(packed.divide(4, slots)).containsExactly(4, 0);
            assertThat(packed.divide(12, slots)).containsExactly(4, 8);
        }
    }

    @Test
    void enforcingBoundsDoesNotScanEverySlotForEveryReplica() {
        int clusters = 2000;
        var reads = new AtomicInteger();
        List<DivisionSlot> slots =
                new AbstractList<>() {
                    @Override
                    public DivisionSlot get(int index) {
                        reads.incrementAndGet();
                        return new DivisionSlot(clusters, 0, 1);
                    }

                    @Override
                    public int size() {
                        return clusters;
                    }
                };
        int[] levelled = new PackDivision().divide(clusters, slots);
        int[] raised = levelled.clone();
        ShareBounds.limitSkew(levelled, slots, 1);
        ShareBounds.raiseToFloors(raised, slots, levelled, 0);
        assertThat(raised).containsOnly(1);
        assertThat(reads).hasValueLessThan(clusters * clusters / 2);
    }
}

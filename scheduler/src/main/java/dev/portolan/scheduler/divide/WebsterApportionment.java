package dev.portolan.scheduler.divide;

import java.util.PriorityQueue;

/**
 * Proportional apportionment by the Webster (Sainte-Laguë) method, with replicas as seats and
 * clusters as parties. Each seat goes to the party with the largest weight ÷ (2 · seats + 1), so
 * adding a seat never takes one from any party. Ties go to fewer seats, then the larger
 * tie-breaker, then the lower index.
 *
 * @see <a href="https://en.wikipedia.org/wiki/Sainte-Lagu%C3%AB_method">Sainte-Laguë method</a>
 */
final class WebsterApportionment {
    /** Keeps weight × (2 · seats + 1) within a long. */
    private static final int MAX_WEIGHT = 1 << 30;

    private WebsterApportionment() {}

    /**
     * Distributes {@code extra} additional seats.
     *
     * @param weights a party of weight 0 gets none
     * @param caps the maximum total seats of each party
     * @param initialSeats the seats that each party already has and keeps
     * @param tieBreakers the larger value wins a tie
     * @return the total seats of each party
     */
    static int[] apportion(
            int extra, int[] weights, int[] caps, int[] initialSeats, int[] tieBreakers) {
        int[] seats = initialSeats.clone();
        PriorityQueue<Integer> queue =
                new PriorityQueue<>((first, second) -> {
                    long left =
                            (long) Math.min(weights[first], MAX_WEIGHT) * (2L * seats[second] + 1);
                    long right =
                            (long) Math.min(weights[second], MAX_WEIGHT) * (2L * seats[first] + 1);
                    if (left != right) {
                        return left > right ? -1 : 1;
                    }
                    if (seats[first] != seats[second]) {
                        return Integer.compare(seats[first], seats[second]);
                    }
                    return tieBreakers[first] != tieBreakers[second]
                            ? Integer.compare(tieBreakers[second], tieBreakers[first])
                            : Integer.compare(first, second);
                });
        for (int party = 0; party < seats.length; party++) {
            if (weights[party] > 0 && seats[party] < caps[party]) {
                queue.add(party);
            }
        }
        for (int left = extra; left > 0 && !queue.isEmpty(); left--) {
            int party = queue.remove();
            seats[party]++;
            if (seats[party] < caps[party]) {
                queue.add(party);
            }
        }
        return seats;
    }
}

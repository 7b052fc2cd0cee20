package dev.portolan.scheduler.divide;

import java.util.PriorityQueue;

/**
 * Proportional apportionment by the Webster (Sainte-Laguë) method, with replicas as seats and clusters as parties. Each seat goes to the party with the largest weight ÷ (2 · seats + 1), so adding a seat never takes one from any party. Ties go to fewer seats, then the larger tie-breaker, then the lower index.
 * @see <a href="https://en.wikipedia.org/wiki/Sainte-Lagu%C3%AB_method">Sainte-Laguë method</a>
 */
final class Webster {
    /** Keeps weight × (2 · seats + 1) within a long. */
    private static final int MAX_WEIGHT = 1 << 30;

    private Webster() {}

    /**
 * Distributes {@code extra} additional seats.
 * @param weights a party of weight 0 gets none
 * @param caps the maximum total seats of each party
 * @param held the seats that each party already has and keeps
 * @param preferred the larger value wins a tie
 * @return the total seats of each party
 */
    static int[] share(int extra, int[] weights, int[] caps, int[] held, int[] preferred) {
        int[] seats = held.clone();
        PriorityQueue<Integer> queue =
                new PriorityQueue<>((one, other) -> {
                    long left = (long) Math.min(weights[one], MAX_WEIGHT) * (2L * seats[other] + 1);
                    long right =
                            (long) Math.min(weights[other], MAX_WEIGHT) * (2L * seats[one] + 1);
                    if (left != right) {
                        return left > right ? -1 : 1;
                    }
                    if (seats[one] != seats[other]) {
                        return Integer.compare(seats[one], seats[other]);
                    }
                    return preferred[one] != preferred[other]
                            ? Integer.compare(preferred[other], preferred[one])
                            : Integer.compare(one, other);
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

package dev.portolan.model.volume;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.List;

/**
 * The generations that each member keeps. One is kept if any of the rules selects it.
 *
 * @param latest the number of newest generations; zero means the default of two
 * @param hourly the number of hours, among those that have generations, whose last one is kept
 * @param daily the same for days in UTC
 */
public record Retention(int latest, int hourly, int daily) {
    public static final Retention DEFAULT = new Retention(0, 0, 0);

    public Retention {
        latest = latest == 0 ? 2 : latest;
        if (latest < 0 || hourly < 0 || daily < 0) {
            throw new IllegalArgumentException("retention counts must not be negative");
        }
    }

    /** Returns the positions to keep, given the generations' snapshot times, newest first. */
    public BitSet select(List<Instant> snapshotTimes) {
        var kept = new BitSet();
        kept.set(0, Math.min(latest, snapshotTimes.size()));
        selectLastOfEach(ChronoUnit.HOURS, hourly, snapshotTimes, kept);
        selectLastOfEach(ChronoUnit.DAYS, daily, snapshotTimes, kept);
        return kept;
    }

    private static void selectLastOfEach(
            ChronoUnit unit, int count, List<Instant> times, BitSet kept) {
        Instant previous = Instant.MAX;
        int remaining = count;
        for (int i = 0; i < times.size() && remaining > 0; i++) {
            Instant period = times.get(i).truncatedTo(unit);
            if (!period.equals(previous)) {
                kept.set(i);
                remaining--;
            }
            previous = period;
        }
    }
}

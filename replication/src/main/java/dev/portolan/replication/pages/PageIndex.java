package dev.portolan.replication.pages;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;

/**
 * A hash table from digests to their places in packs, with linear probing. The keys stay in the
 * packs' tables, so a bucket takes six bytes. Not thread-safe.
 */
final class PageIndex {
    /** A secret multiplier, so that a tenant cannot craft pages that fall into one bucket. */
    private static final long MULTIPLIER = new SecureRandom().nextLong() | 1;

    private static final int INITIAL_BUCKETS = 1024;

    /** The place of a page. */
    record Location(Pack pack, int slot, int offset, int length) {
        static Location of(Pack pack, int slot) {
            return new Location(pack, slot, pack.offset(slot), pack.length(slot));
        }
    }

    private @Nullable Pack[] packs = new Pack[INITIAL_BUCKETS];
    private char[] slots = new char[INITIAL_BUCKETS];
    private int size;

    /** Returns the place of a page, or null if it is absent or lost. */
    @Nullable Location find(PageDigest digest) {
        int bucket = bucket(digest);
        Pack pack = packs[bucket];
        return (pack == null || pack.lost.get(slots[bucket]))
                ? null
                : Location.of(pack, slots[bucket]);
    }

    /** Adds a page, in place of any other copy of it. */
    void put(Pack pack, int slot) {
        if (size >= slots.length / 2) {
            grow();
        }
        int bucket = bucket(pack.digest(slot));
        if (packs[bucket] == null) {
            size++;
        }
        packs[bucket] = pack;
        slots[bucket] = (char) slot;
    }

    /** Replaces the content with the intact pages of the packs. A later copy of a page wins. */
    void rebuild(Iterable<Pack> all) {
        packs = new Pack[INITIAL_BUCKETS];
        slots = new char[INITIAL_BUCKETS];
        size = 0;
        for (Pack pack : all) {
            for (int slot = 0; slot < pack.count(); slot++) {
                if (!pack.lost.get(slot)) {
                    put(pack, slot);
                }
            }
        }
    }

    private int bucket(PageDigest digest) {
        int mask = slots.length - 1;
        int bucket = (int) ((digest.first() * MULTIPLIER) >>> Long.numberOfLeadingZeros(mask));
        while (true) {
            Pack pack = packs[bucket];
            if (pack == null || pack.holds(slots[bucket], digest)) {
                return bucket;
            }
            bucket = (bucket + 1) & mask;
        }
    }

    private void grow() {
        @Nullable Pack[] oldPacks = packs;
        char[] oldSlots = slots;
        packs = new Pack[2 * oldSlots.length];
        slots = new char[2 * oldSlots.length];
        size = 0;
        for (int i = 0; i < oldSlots.length; i++) {
            Pack pack = oldPacks[i];
            if (pack != null) {
                put(pack, oldSlots[i]);
            }
        }
    }
}

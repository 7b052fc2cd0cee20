package dev.portolan.control.store.state;

import dev.portolan.model.collection.PersistentSortedMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * An immutable sliding window of values keyed by a positive sequence number, such as watch events
 * by revision.
 *
 * <p>Versions share structure like those of {@link PersistentSortedMap}, but appending at the top
 * and dropping from the bottom are cheaper. Fewer than {@link SequenceWindowPage#SLOTS} dropped
 * values stay reachable until their page is dropped.
 */
final class SequenceWindow<V> {
    private static final SequenceWindow<?> EMPTY =
            new SequenceWindow<>(PersistentSortedMap.empty(), SequenceWindowPage.empty(0), 0, 0);

    /** All pages but the newest, by page index. Each holds at least one live value. */
    private final PersistentSortedMap<Long, SequenceWindowPage<V>> olderPages;

    private final SequenceWindowPage<V> newestPage;

    /** Values up to and including this sequence number are logically removed. */
    private final long droppedUpTo;

    private final int size;

    private SequenceWindow(
            PersistentSortedMap<Long, SequenceWindowPage<V>> olderPages,
            SequenceWindowPage<V> newestPage,
            long droppedUpTo,
            int size) {
        this.olderPages = olderPages;
        this.newestPage = newestPage;
        this.droppedUpTo = droppedUpTo;
        this.size = size;
    }

    @SuppressWarnings("unchecked")
    static <V> SequenceWindow<V> empty() {
        return (SequenceWindow<V>) EMPTY;
    }

    int size() {
        return size;
    }

    Optional<V> get(long sequence) {
        return sequence <= droppedUpTo
                ? Optional.empty()
                : Optional.ofNullable(page(SequenceWindowPage.pageIndexOf(sequence)).get(sequence));
    }

    /** Returns the value with the lowest sequence number. */
    Optional<V> first() {
        return Optional.ofNullable(firstPage(olderPages).firstAfter(droppedUpTo));
    }

    /** Returns the lowest sequence number. The window must not be empty. */
    long firstSequence() {
        return firstPage(olderPages).firstSequenceAfter(droppedUpTo);
    }

    /**
     * Returns a window with the value added.
     *
     * @throws IllegalArgumentException if the sequence number is in use or in the dropped range
     */
    SequenceWindow<V> with(long sequence, V value) {
        if (sequence <= droppedUpTo || get(sequence).isPresent()) {
            throw new IllegalArgumentException(
                    "sequence number " + sequence + " is in use or was dropped");
        }
        long pageIndex = SequenceWindowPage.pageIndexOf(sequence);
        SequenceWindowPage<V> page = page(pageIndex).with(sequence, value);
        if (pageIndex < newestPage.pageIndex()) {
            return new SequenceWindow<>(
                    olderPages.put(pageIndex, page), newestPage, droppedUpTo, size + 1);
        }
        boolean retireNewestPage =
                pageIndex > newestPage.pageIndex() && newestPage.countAfter(droppedUpTo) > 0;
        return new SequenceWindow<>(
                retireNewestPage ? olderPages.put(newestPage.pageIndex(), newestPage) : olderPages,
                page,
                droppedUpTo,
                size + 1);
    }

    /**
     * Returns a window without the values up to and including {@code sequence}. These numbers
     * cannot be used again.
     */
    SequenceWindow<V> dropUpTo(long sequence) {
        if (sequence <= droppedUpTo) {
            return this;
        }
        PersistentSortedMap<Long, SequenceWindowPage<V>> retainedPages = olderPages;
        int newSize = size;
        while (true) {
            SequenceWindowPage<V> page = firstPage(retainedPages);
            int remaining = page.countAfter(sequence);
            newSize -= page.countAfter(droppedUpTo) - remaining;
            if (remaining > 0 || retainedPages.isEmpty()) {
                return new SequenceWindow<>(retainedPages, newestPage, sequence, newSize);
            }
            retainedPages = retainedPages.remove(page.pageIndex());
        }
    }

    /** Visits the values above {@code sequence} in ascending order. */
    void visitAfter(long sequence, ObjLongConsumer<V> visitor) {
        long from = Math.max(sequence, droppedUpTo);
        olderPages.visitFrom(
                SequenceWindowPage.pageIndexOf(from),
                (pageIndex, page) -> {
                    page.visitAfter(from, visitor);
                    return true;
                });
        newestPage.visitAfter(from, visitor);
    }

    /** Returns all values in sequence order. */
    List<V> values() {
        List<V> values = new ArrayList<>(size);
        visitAfter(droppedUpTo, (value, sequence) -> values.add(value));
        return values;
    }

    private SequenceWindowPage<V> page(long pageIndex) {
        return pageIndex == newestPage.pageIndex()
                ? newestPage
                : olderPages.get(pageIndex).orElseGet(() -> SequenceWindowPage.empty(pageIndex));
    }

    private SequenceWindowPage<V> firstPage(
            PersistentSortedMap<Long, SequenceWindowPage<V>> pages) {
        return pages.isEmpty() ? newestPage : pages.first().orElseThrow().getValue();
    }
}

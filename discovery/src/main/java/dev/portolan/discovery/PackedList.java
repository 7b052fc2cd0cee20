package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/**
 * An immutable list that decodes its elements from bytes on first access.
 */
abstract class PackedList<T> extends AbstractList<T> implements RandomAccess {
    private final int size;
    private final RecordReader packed;

    /**
 * Cached without synchronization. The race is benign: all threads decode equal, immutable lists.
 */
    private @Nullable List<T> unpacked;

    /**
 * @param packed a reader positioned at the first element
 */
    PackedList(int size, RecordReader packed) {
        this.size = size;
        this.packed = packed;
    }

    /**
 * Decodes the next element.
 */
    abstract T unpack(RecordReader from);

    /**
 * Returns an independent reader positioned at the first element.
 */
    RecordReader packed() {
        return packed.rest();
    }

    @Override
    public T get(int index) {
        List<T> known = unpacked;
        if (known == null) {
            known = unpack();
            unpacked = known;
        }
        return known.get(index);
    }

    @Override
    public int size() {
        return size;
    }

    private List<T> unpack() {
        List<T> elements = new ArrayList<>(size);
        RecordReader from = packed();
        for (int i = 0; i < size; i++) {
            elements.add(unpack(from));
        }
        return List.copyOf(elements);
    }
}

package dev.portolan.discovery.packed;

import dev.portolan.discovery.table.PackedRecordReader;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/** An immutable list that decodes its elements from bytes on first access. */
abstract class PackedList<T> extends AbstractList<T> implements RandomAccess {
    private final int size;
    private final PackedRecordReader packed;

    /**
     * Cached without synchronization. The race is benign: all threads decode equal, immutable
     * lists.
     */
    private @Nullable List<T> unpacked;

    /**
     * @param packed a reader positioned at the first element
     */
    PackedList(int size, PackedRecordReader packed) {
        this.size = size;
        this.packed = packed;
    }

    /** Decodes the next element. */
    abstract T unpack(PackedRecordReader reader);

    /** Returns an independent reader positioned at the first element. */
    PackedRecordReader newReader() {
        return packed.duplicate();
    }

    @Override
    public T get(int index) {
        List<T> elements = unpacked;
        if (elements == null) {
            elements = unpackAll();
            unpacked = elements;
        }
        return elements.get(index);
    }

    @Override
    public int size() {
        return size;
    }

    private List<T> unpackAll() {
        List<T> elements = new ArrayList<>(size);
        PackedRecordReader reader = newReader();
        for (int i = 0; i < size; i++) {
            elements.add(unpack(reader));
        }
        return List.copyOf(elements);
    }
}

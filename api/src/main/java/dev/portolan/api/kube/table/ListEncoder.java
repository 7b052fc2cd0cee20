package dev.portolan.api.kube.table;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.model.resource.StoredObject;

import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;

/**
 * An iterator that encodes a list response as JSON chunk by chunk, so that a large list is never
 * buffered whole.
 */
final class ListEncoder implements Iterator<byte[]> {
    /** A chunk ends with the item that brings its estimated size to this limit. */
    private static final int CHUNK_BYTES = 256 * 1024;

    private final ObjectNode emptyList;
    private final List<StoredObject> items;
    private final Function<StoredObject, byte[]> render;
    private int position;
    private boolean finished;

    /**
     * Creates the encoder.
     *
     * @param emptyList the list document, whose last field is the empty array for the items
     */
    ListEncoder(
            ObjectNode emptyList, List<StoredObject> items, Function<StoredObject, byte[]> render) {
        this.emptyList = emptyList;
        this.items = items;
        this.render = render;
    }

    boolean isSingleChunk() {
        return endOfChunk() == items.size();
    }

    @Override
    public boolean hasNext() {
        return !finished;
    }

    @Override
    public byte[] next() {
        if (finished) {
            throw new NoSuchElementException();
        }
        var chunk = new ByteArrayOutputStream();
        if (position == 0) {
            byte[] head = ResponseJson.toBytes(emptyList);
            chunk.write(head, 0, head.length - "]}".length());
        }
        for (int end = endOfChunk(); position < end; position++) {
            if (position > 0) {
                chunk.write(',');
            }
            chunk.writeBytes(render.apply(items.get(position)));
        }
        finished = position == items.size();
        if (finished) {
            chunk.write(']');
            chunk.write('}');
        }
        return chunk.toByteArray();
    }

    private int endOfChunk() {
        int end = position;
        long estimatedBytes = 0;
        while (end < items.size() && estimatedBytes < CHUNK_BYTES) {
            estimatedBytes += items.get(end++).content().weight();
        }
        return end;
    }
}

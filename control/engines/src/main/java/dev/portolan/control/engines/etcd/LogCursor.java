package dev.portolan.control.engines.etcd;

import com.google.common.collect.Comparators;

import dev.portolan.model.control.Term;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A reader that turns consecutive entries into commands and terms. Not thread-safe. */
final class LogCursor {
    private final Map<EntryId, ByteBuffer> firstFragments = new HashMap<>();
    private EtcdPosition position;

    /** Creates a cursor at a snapshot, which never lies between the fragments of a command. */
    LogCursor(EtcdPosition position) {
        this.position = position;
    }

    EtcdPosition position() {
        return position;
    }

    /** Moves to the next entry, and returns the commands that it completes. */
    List<byte[]> advance(EtcdEntry entry) {
        boolean beginsSegment = entry.id().segment() != position.segment();
        if (beginsSegment) {
            firstFragments.clear();
        }
        boolean beginsTerm = entry.payload() instanceof EtcdEntry.Election;
        position =
                new EtcdPosition(
                        entry.id(),
                        position.index() + 1,
                        entry.time(),
                        beginsTerm ? new Term(position.term().value() + 1) : position.term(),
                        beginsTerm ? Optional.of(entry.id()) : position.election(),
                        (beginsSegment ? 0 : position.segmentBytes()) + entry.storedBytes());
        return switch (entry.payload()) {
            case EtcdEntry.Commands group ->
                    group.commands().stream().map(LogCursor::join).toList();
            case EtcdEntry.FirstFragment first -> {
                firstFragments.put(entry.id(), first.bytes());
                yield List.of();
            }
            case EtcdEntry.LastFragment last ->
                    List.of(join(takeFirstFragment(last), last.bytes()));
            case EtcdEntry.Election _, EtcdEntry.Restore _ -> List.of();
        };
    }

    /** Jumps to the term of a restored state, in which nobody leads. */
    void jumpTo(Term term) {
        position =
                new EtcdPosition(
                        position.entry(),
                        position.index(),
                        position.time(),
                        Comparators.max(term, position.term()),
                        Optional.empty(),
                        position.segmentBytes());
    }

    private ByteBuffer takeFirstFragment(EtcdEntry.LastFragment last) {
        ByteBuffer first = firstFragments.remove(last.first());
        if (first == null) {
            throw new IllegalStateException(
                    "the log in etcd lacks the fragment " + last.first().value());
        }
        return first;
    }

    private static byte[] join(ByteBuffer... parts) {
        ByteBuffer joined =
                ByteBuffer.allocate(Stream.of(parts).mapToInt(ByteBuffer::remaining).sum());
        for (ByteBuffer part : parts) {
            joined.put(part.duplicate());
        }
        return joined.array();
    }
}

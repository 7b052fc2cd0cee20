package dev.portolan.replication.generation;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of a generation, a numbered snapshot of a volume group. Includes the writer's
 * fencing token (epoch), because a partitioned writer and its successor may use the same number.
 * Ordered by epoch, then by number.
 */
public record GenerationId(Epoch epoch, Generation number) implements Comparable<GenerationId> {
    private static final Pattern DIRECTORY_NAME = Pattern.compile("e(\\d+)-g(\\d+)");
    private static final Comparator<GenerationId> ORDER =
            Comparator.comparing(GenerationId::epoch).thenComparing(GenerationId::number);

    /** Parses a name such as {@code e5-g41}, or returns empty if it has another form. */
    static Optional<GenerationId> parse(String directoryName) {
        Matcher matcher = DIRECTORY_NAME.matcher(directoryName);
        return matcher.matches()
                ? Optional.of(
                        new GenerationId(
                                new Epoch(Long.parseLong(matcher.group(1))),
                                new Generation(Long.parseLong(matcher.group(2)))))
                : Optional.empty();
    }

    @Override
    public int compareTo(GenerationId other) {
        return ORDER.compare(this, other);
    }

    /** Returns the generation's directory name, such as {@code e5-g41}. */
    @Override
    public String toString() {
        return "e" + epoch + "-g" + number;
    }
}

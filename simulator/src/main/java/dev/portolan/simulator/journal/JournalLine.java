package dev.portolan.simulator.journal;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * One line of a simulated pod's journal: {@code sequence epoch cluster time crc}. The last field is
 * the CRC-32C of the preceding text.
 *
 * @param sequence the line number, from 1
 * @param epoch the fencing token under which the cluster was allowed to write the volume
 * @param cluster the member cluster that ran the pod
 * @param time the writer's clock, formatted as ISO 8601
 */
public record JournalLine(long sequence, Epoch epoch, ClusterName cluster, Instant time) {
    private static final int FIELD_COUNT = 5;

    /** Parses a line, or returns empty if it is malformed or its checksum is wrong. */
    public static Optional<JournalLine> parse(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != FIELD_COUNT) {
            return Optional.empty();
        }
        String text = line.substring(0, line.lastIndexOf(' '));
        if (!fields[4].equals(checksum(text))) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new JournalLine(
                            Long.parseLong(fields[0]),
                            new Epoch(Long.parseLong(fields[1])),
                            new ClusterName(fields[2]),
                            Instant.parse(fields[3])));
        } catch (IllegalArgumentException | DateTimeException e) {
            return Optional.empty();
        }
    }

    /** Formats the line without a line terminator. */
    public String format() {
        String text = sequence + " " + epoch + " " + cluster + " " + time;
        return text + " " + checksum(text);
    }

    private static String checksum(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format("%08x", crc.getValue());
    }
}

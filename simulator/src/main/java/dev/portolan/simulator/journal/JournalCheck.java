package dev.portolan.simulator.journal;

import dev.portolan.model.volume.Epoch;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of validating a simulated pod's journal, used to detect lost or unfenced writes. The
 * pod appends numbered lines to a replicated volume. Each line records its epoch, the fencing token
 * that increases when write access moves to another cluster.
 *
 * @param lines the intact lines, in file order
 * @param problems the violations, each with its line number; empty for a valid journal
 */
public record JournalCheck(List<JournalLine> lines, List<String> problems) {
    public JournalCheck {
        lines = List.copyOf(lines);
        problems = List.copyOf(problems);
    }

    /**
     * Checks that every line is intact, that sequence numbers count from 1 without gaps or
     * duplicates, and that epochs never decrease.
     */
    public static JournalCheck of(List<String> text) {
        List<JournalLine> lines = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < text.size(); i++) {
            String prefix = "line " + (i + 1) + ": ";
            Optional<JournalLine> line = JournalLine.parse(text.get(i));
            if (line.isEmpty()) {
                problems.add(prefix + "torn or corrupt: \"" + text.get(i) + "\"");
                continue;
            }
            long expected = lines.isEmpty() ? 1 : lines.getLast().sequence() + 1;
            if (line.get().sequence() != expected) {
                problems.add(prefix + "sequence is " + line.get().sequence() + ", not " + expected);
            }
            if (!lines.isEmpty() && line.get().epoch().compareTo(lines.getLast().epoch()) < 0) {
                problems.add(
                        prefix
                                + "epoch decreases from "
                                + lines.getLast().epoch()
                                + " to "
                                + line.get().epoch());
            }
            lines.add(line.get());
        }
        return new JournalCheck(lines, problems);
    }

    public boolean isValid() {
        return problems.isEmpty();
    }

    /** Returns the last sequence number, or 0 for an empty journal. */
    public long lastSequence() {
        return lines.isEmpty() ? 0 : lines.getLast().sequence();
    }

    /**
     * Returns the lines written in {@code epoch} after {@code time}. If the epoch had ended by
     * then, each is a fencing violation.
     */
    public List<JournalLine> acceptedAfter(Epoch epoch, Instant time) {
        return lines.stream()
                .filter(line -> line.epoch().equals(epoch) && line.time().isAfter(time))
                .toList();
    }

    /** Returns true if {@code earlier} is a prefix of this journal. */
    public boolean startsWith(JournalCheck earlier) {
        return lines.size() >= earlier.lines.size()
                && lines.subList(0, earlier.lines.size()).equals(earlier.lines);
    }
}

package dev.portolan.chaos.e2e;

import dev.portolan.model.fixture.LabLayout;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The commits that PostgreSQL acknowledged to the clients of {@code commit-client.yaml}. They are
 * read from the nodes' disks, so a partition does not hide them. All lab clusters share one clock.
 */
record CommitLog(String namespace) {
    record Commit(Instant time, String member, String token) {}

    /** Returns the commits of all members, oldest first. */
    List<Commit> all() {
        return LabFederation.MEMBERS.stream()
                .flatMap(member -> of(member).stream())
                .sorted(Comparator.comparing(Commit::time))
                .toList();
    }

    Optional<Instant> firstAfter(String member, Instant time) {
        return of(member).stream().map(Commit::time).filter(time::isBefore).findFirst();
    }

    /** Returns the members in the order in which they acknowledged commits, once for each turn. */
    List<String> writers() {
        List<String> writers = new ArrayList<>();
        for (Commit commit : all()) {
            if (writers.isEmpty() || !writers.getLast().equals(commit.member())) {
                writers.add(commit.member());
            }
        }
        return writers;
    }

    private List<Commit> of(String member) {
        Path file = LabLayout.clusterDirectory(member).resolve("tmp/commits/" + namespace);
        try {
            String text = Files.exists(file) ? Files.readString(file) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .map(fields ->
                            new Commit(
                                    Instant.EPOCH.plus(
                                            Long.parseLong(fields[0]), ChronoUnit.MICROS),
                                    member,
                                    fields[1]))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

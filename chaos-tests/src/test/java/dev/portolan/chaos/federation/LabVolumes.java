package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Range;
import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.LabLayout;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The invariants about data, checked on the disks of the lab's members. All of them have this
 * machine's clock.
 */
final class LabVolumes {
    /** The protected application, which appends the time and an ID of its process each second. */
    static final String WRITER =
            "read id </proc/sys/kernel/random/uuid; while echo `date +%s` $id >>/data/writes; do"
                    + " sleep 1; done";

    private static final long WRITER_SILENCE_SECONDS = 4;

    private record Line(long second, String process) {}

    private final Map<String, LabApi> members;
    private final Set<String> markedClaims = new HashSet<>();
    private final Set<Line> acknowledged = new HashSet<>();
    private final Set<Range<Long>> reportedLosses = new HashSet<>();
    private final Map<ClusterName, List<Line>> activeVolumes = new TreeMap<>();

    LabVolumes(Map<String, LabApi> members) {
        this.members = members;
    }

    /** Reads all volumes, and returns the members in which the protected application writes. */
    List<ClusterName> scan() throws IOException {
        activeVolumes.clear();
        for (String member : Manifests.MEMBERS) {
            for (StoredObject stored : members.get(member).list(ResourceType.VOLUMES)) {
                Document volume = stored.content();
                Path directory =
                        Path.of(
                                LabLayout.clusterDirectory(member)
                                        + volume.text("spec", "hostPath", "path"));
                String namespace = volume.text("spec", "claimRef", "namespace");
                if (!volume.text("status", "phase").equals("Bound") || !Files.exists(directory)) {
                    continue;
                }
                if (namespace.equals(Manifests.APPS.name())) {
                    checkMark(volume, directory);
                } else if (namespace.equals(Manifests.PROTECTED.namespace().name())) {
                    readWrites(new ClusterName(member), directory.resolve("writes"));
                }
            }
        }
        return List.copyOf(activeVolumes.keySet());
    }

    private void checkMark(Document volume, Path directory) throws IOException {
        String claim = volume.text("spec", "claimRef", "uid");
        if (markedClaims.add(claim)) {
            Files.writeString(directory.resolve("mark"), claim);
        }
        assertThat(directory.resolve("mark"))
                .as("the data of %s", volume.at("spec", "claimRef"))
                .hasContent(claim);
    }

    private void readWrites(ClusterName member, Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        List<Line> lines =
                text.substring(0, text.lastIndexOf('\n') + 1)
                        .lines()
                        .map(line -> line.split(" ", 2))
                        .map(fields -> new Line(Long.parseLong(fields[0]), fields[1]))
                        .toList();
        acknowledged.addAll(lines);
        if (!lines.isEmpty()
                && Instant.now().getEpochSecond() - lines.getLast().second()
                        <= WRITER_SILENCE_SECONDS) {
            activeVolumes.put(member, lines);
        }
    }

    /** Accepts the loss that the application's status reports for its last recovery. */
    void recordStatus(Document application) {
        JsonNode recovery = application.at("status", "lastRecovery");
        if (recovery.has("lostAfter") && recovery.has("lostUntil")) {
            // A line has the time from just before its write.
            reportedLosses.add(
                    Range.closed(
                            Instant.parse(recovery.get("lostAfter").asText()).getEpochSecond() - 1,
                            Instant.parse(recovery.get("lostUntil").asText()).getEpochSecond()));
        }
    }

    /**
     * Checks that no two processes have ever written at once, and that the writer lacks only writes
     * whose loss was reported.
     */
    void checkWrites() {
        List<Range<Long>> turns =
                acknowledged.stream()
                        .collect(
                                Collectors.toMap(
                                        Line::process,
                                        line -> Range.singleton(line.second()),
                                        Range::span))
                        .values()
                        .stream()
                        .sorted(Comparator.comparing(Range::lowerEndpoint))
                        .toList();
        for (int i = 1; i < turns.size(); i++) {
            assertThat(turns.get(i).lowerEndpoint())
                    .as("one writer at a time: %s", turns)
                    .isGreaterThanOrEqualTo(turns.get(i - 1).upperEndpoint());
        }
        activeVolumes.forEach((member, lines) -> {
            LongSummaryStatistics unreported =
                    Sets.difference(acknowledged, Set.copyOf(lines)).stream()
                            .mapToLong(Line::second)
                            .filter(second ->
                                    reportedLosses.stream()
                                            .noneMatch(loss -> loss.contains(second)))
                            .summaryStatistics();
            assertThat(unreported.getCount())
                    .as(
                            "writes from %d to %d that %s lacks, beside the reported losses %s",
                            unreported.getMin(), unreported.getMax(), member, reportedLosses)
                    .isZero();
        });
    }
}

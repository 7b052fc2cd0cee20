package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.generation.StoreFixture;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class DrillRestorerIT implements DrillRestorer.Api {
    private static final Instant NOW = Instant.parse("2026-03-01T03:00:00Z");

    private final List<VolumeDrill.Restore> reports = new ArrayList<>();
    private final Map<String, Path> mounted = new HashMap<>();
    private final StoreFixture fixture;
    @AutoClose private final DrillRestorer restorer;

    DrillRestorerIT(@TempDir Path directory) throws IOException {
        fixture = new StoreFixture(directory);
        restorer =
                new DrillRestorer(
                        this,
                        (_, claim) -> Optional.ofNullable(mounted.get(claim)),
                        group ->
                                Optional.of(fixture.store)
                                        .filter(_ -> group.equals(StoreFixture.GROUP)),
                        () -> NOW);
    }

    @Test
    void restoresIntoTheDrillsClaimOnceEvenIfTheCacheLags() throws IOException {
        Files.writeString(fixture.volume.resolve("file"), "saved");
        fixture.snapshot();
        Files.writeString(fixture.volume.resolve("file"), "real");
        mounted.put("data", fixture.volume);
        restorer.poll();
        mounted.put("drill-1-data", fixture.restored);

        assertThat(awaitReport())
                .isEqualTo(new VolumeDrill.Restore(NOW, Optional.of(Instant.EPOCH), ""));
        assertThat(fixture.restored.resolve("file")).hasContent("saved");
        assertThat(fixture.volume.resolve("file")).hasContent("real");

        Files.writeString(fixture.restored.resolve("file"), "written by the copy");
        awaitReport();
        assertThat(fixture.restored.resolve("file")).hasContent("written by the copy");
    }

    @Test
    void reportsADamagedGeneration() throws IOException {
        Files.write(fixture.volume.resolve("file"), StoreFixture.randomBytes(StoreFixture.MIB, 1));
        fixture.snapshot();
        StoreFixture.flipByte(StoreFixture.packs(fixture.root).getFirst(), 100);
        mounted.put("drill-1-data", fixture.restored);

        assertThat(awaitReport().failure()).contains("cannot restore");
        assertThat(fixture.restored).isEmptyDirectory();
    }

    private VolumeDrill.Restore awaitReport() {
        reports.clear();
        await().pollInSameThread()
                .until(() -> {
                    restorer.poll();
                    return !reports.isEmpty();
                });
        return reports.getFirst();
    }

    /** Returns a drill of a hosted group and of another, and never shows the reports. */
    @Override
    public List<VolumeDrill> list() {
        var spec =
                new VolumeDrill.Spec(
                        "orders", Map.of("data", List.of("data"), "elsewhere", List.of("data")));
        return List.of(
                new VolumeDrill(
                        StoreFixture.GROUP.namespace(),
                        "drill-1",
                        spec,
                        new VolumeDrill.Status(Map.of())));
    }

    @Override
    public void report(VolumeDrill drill, String group, VolumeDrill.Restore outcome) {
        assertThat(group).isEqualTo("data");
        reports.add(outcome);
    }
}

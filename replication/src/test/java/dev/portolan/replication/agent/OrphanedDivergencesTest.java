package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Namespace;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.pages.NamespaceShares;
import dev.portolan.replication.pages.StoreBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests that ending a protection does not free the share that its unreplicated writes use. */
class OrphanedDivergencesTest {
    @TempDir Path data;

    @Test
    void keptWritesCountUntilTheyAreDeletedOrTheirGroupIsHostedAgain() throws IOException {
        NamespaceShares disk = StoreBudget.of(0, _ -> 1_000).disk();
        var orphans = new OrphanedDivergences(data, disk);
        for (String namespace : List.of("shop", "blog")) {
            Path content =
                    Files.createDirectories(
                            data.resolve(namespace + "_db_data/divergence-e3/content"));
            Files.write(content.resolve("rows"), new byte[100_000]);
        }

        orphans.poll();

        assertThatThrownBy(() -> disk.open(Namespace.of("shop")).take(1))
                .hasMessageContaining("its share of the disk");
        disk.open(Namespace.of("other")).take(1);

        DurableFileOps.deleteRecursively(data.resolve("shop_db_data/divergence-e3"));
        Files.createFile(data.resolve("blog_db_data").resolve(LedgerFile.NAME));
        orphans.poll();

        disk.open(Namespace.of("shop")).take(1);
        disk.open(Namespace.of("blog")).take(1);
    }
}

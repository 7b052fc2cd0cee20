package dev.portolan.replication.pages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Compares the index with a map, at a size that needs its files and several rebuilds. */
class PageIndexTest {
    private record Copy(Pack pack, int slot) {}

    @Test
    void findsTheLatestIntactCopyOfEachPage(@TempDir Path directory) throws IOException {
        var random = new Random(1);
        Map<PageDigest, List<Copy>> copies = new LinkedHashMap<>();
        List<Pack> packs = new ArrayList<>();
        try (var index = new PageIndex(directory)) {
            for (int round = 0; round < 60; round++) {
                var pack = new Pack(directory.resolve("pack-" + round));
                packs.add(pack);
                for (int slot = 0; slot < 500; slot++) {
                    // Some digests repeat, and some differ only in their last word.
                    var digest =
                            new PageDigest(1 + random.nextInt(20_000), 0, 0, random.nextInt(2));
                    index.append(pack, digest, 100);
                    copies.computeIfAbsent(digest, _ -> new ArrayList<>())
                            .add(new Copy(pack, slot));
                }
                pack.lost.set(random.nextInt(500));
                if (random.nextInt(3) == 0) {
                    index.remove(packs.remove(random.nextInt(packs.size())));
                }
            }

            for (var page : copies.entrySet()) {
                Optional<Copy> expected =
                        page.getValue().reversed().stream()
                                .filter(copy ->
                                        packs.contains(copy.pack())
                                                && !copy.pack().lost.get(copy.slot()))
                                .findFirst();
                assertThat(Optional.ofNullable(index.find(page.getKey())))
                        .isEqualTo(
                                expected.map(copy ->
                                        new PageIndex.Location(
                                                page.getKey(),
                                                copy.pack(),
                                                copy.slot(),
                                                100 * copy.slot(),
                                                100)));
            }
            assertThat(directory).isEmptyDirectory();
        }
    }
}

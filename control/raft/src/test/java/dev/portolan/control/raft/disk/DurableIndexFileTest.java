package dev.portolan.control.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests the file that records the highest log index a node has acknowledged. A journal that ends
 * before that index has lost entries, so the node must not start. Writes alternate between two
 * slots, at bytes 0 and 4,096, so a torn write leaves the previous value.
 */
class DurableIndexFileTest {
    @TempDir private Path directory;

    private final List<String> fatalMessages = new ArrayList<>();

    @Test
    void keepsHighestIndexAcrossRestart() throws IOException {
        try (DurableIndexFile indexFile = open(0)) {
            indexFile.advanceTo(7);
            indexFile.advanceTo(9);
            indexFile.advanceTo(8);
        }
        try (DurableIndexFile indexFile = open(12)) {
            assertThat(indexFile.index()).isEqualTo(9);
        }
        assertThat(fatalMessages).isEmpty();
    }

    @Test
    void rejectsJournalThatEndsBeforeStoredIndex() throws IOException {
        try (DurableIndexFile indexFile = open(0)) {
            indexFile.advanceTo(9);
        }
        assertThatThrownBy(() -> open(8))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(
                        "ends at entry 8, but this node has confirmed entries up to 9")
                .hasMessageContaining("remove this node")
                .hasMessageContaining("restore the newest backup");
    }

    @Test
    void acceptsShorterJournalAfterRewind() throws IOException {
        try (DurableIndexFile indexFile = open(0)) {
            indexFile.advanceTo(9);
            indexFile.rewindTo(5);
        }
        try (DurableIndexFile indexFile = open(5)) {
            assertThat(indexFile.index()).isEqualTo(5);
        }
    }

    @Test
    void rejectsJournalWithoutIndexFile() {
        assertThatThrownBy(() -> open(8))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("is missing although the journal has 8 entries");
    }

    @Test
    void fallsBackToOtherSlotAfterTornWrite() throws IOException {
        try (DurableIndexFile indexFile = open(0)) {
            indexFile.advanceTo(7);
            indexFile.advanceTo(9);
        }
        // The third write went to the second slot.
        flipBit(4_096 + 20);
        try (DurableIndexFile indexFile = open(12)) {
            assertThat(indexFile.index()).isEqualTo(7);
        }
        flipBit(20);
        assertThatThrownBy(() -> open(12))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("is damaged");
    }

    private void flipBit(int offset) throws IOException {
        Path file = directory.resolve("confirmed");
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }

    private DurableIndexFile open(long lastIndex) throws IOException {
        return DurableIndexFile.open(
                LocalDisk.at(directory),
                "confirmed",
                lastIndex,
                "the journal ends at entry " + lastIndex,
                (description, cause) -> fatalMessages.add(description));
    }
}

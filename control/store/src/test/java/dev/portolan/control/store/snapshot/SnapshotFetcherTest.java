package dev.portolan.control.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.disk.MemoryDisk;
import dev.portolan.control.store.log.LogIndex;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;

/** Tests snapshot downloads between two in-memory disks, using the real wire format. */
class SnapshotFetcherTest {
    private static final LogIndex INDEX_5 = new LogIndex(5);
    private static final byte[] CONTENT = SnapshotDirectoryTest.randomBytes(100);

    private final MemoryDisk remoteDisk = new MemoryDisk();
    private final MemoryDisk localDisk = new MemoryDisk();
    private final SnapshotDirectory remoteFiles = new SnapshotDirectory(remoteDisk, 16);
    private final SnapshotDirectory localFiles = new SnapshotDirectory(localDisk, 16);
    private final SnapshotServer server = new SnapshotServer(remoteFiles);
    private final SnapshotSource remote = new SnapshotClient("b", server::handle);

    @Test
    void fetchedFileIsIdenticalToOriginal() {
        SnapshotDirectoryTest.write(remoteFiles, INDEX_5, CONTENT);

        assertThat(new SnapshotFetcher(localFiles).fetch(new LogIndex(3), remote))
                .contains(INDEX_5);
        assertThat(localDisk.content("state-5.snapshot"))
                .isEqualTo(remoteDisk.content("state-5.snapshot"));
        assertThat(localFiles.read(INDEX_5, SnapshotDirectoryTest::readAll)).isEqualTo(CONTENT);
    }

    @Test
    void fetchesNothingFromPeerWithOlderSnapshot() {
        SnapshotDirectoryTest.write(remoteFiles, INDEX_5, CONTENT);

        assertThat(new SnapshotFetcher(localFiles).fetch(new LogIndex(6), remote)).isEmpty();
    }

    @Test
    void damagedChunkFailsFetchAndLeavesNoFile() {
        SnapshotDirectoryTest.write(remoteFiles, INDEX_5, CONTENT);
        remoteDisk.flipBit("state-5.snapshot", 8 * 100);

        assertThatThrownBy(() -> new SnapshotFetcher(localFiles).fetch(INDEX_5, remote))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("cannot fetch a snapshot from node b")
                .hasMessageContaining("is damaged in chunk 2");
        assertThat(localDisk.listFiles()).isEmpty();
    }

    @Test
    void rejectsContentThatDoesNotMatchDigest() {
        SnapshotDirectoryTest.write(remoteFiles, INDEX_5, CONTENT);
        SnapshotSource corrupting =
                new SnapshotClient(
                        "b",
                        request -> {
                            byte[] response = server.handle(request);
                            if (response.length == 17) {
                                response[16] ^= 1;
                            }
                            return response;
                        });

        assertThatThrownBy(() -> new SnapshotFetcher(localFiles).fetch(INDEX_5, corrupting))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("does not match the digest in its manifest");
        assertThat(localDisk.listFiles()).isEmpty();
    }

    @Test
    void reportsSnapshotDeletedDuringFetch() {
        SnapshotDirectoryTest.write(remoteFiles, INDEX_5, CONTENT);
        SnapshotManifest manifest = remote.newestManifest(INDEX_5).orElseThrow();
        SnapshotDirectoryTest.write(remoteFiles, new LogIndex(9), CONTENT);
        remoteFiles.removeBefore(new LogIndex(9));

        assertThatThrownBy(() -> remote.readChunk(manifest.index(), 0))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("there is no snapshot at index 5");
    }

    @Test
    void wireFormatIsStableAndRejectsUnknownMessages() {
        assertThat(hex(new SnapshotMessages.ManifestRequest(INDEX_5)))
                .isEqualTo("010000000000000005");
        assertThat(hex(new SnapshotMessages.ChunkRequest(INDEX_5, 7)))
                .isEqualTo("02000000000000000500000007");
        assertThat(hex(new SnapshotMessages.NotFoundResponse())).isEqualTo("04");
        assertThat(hex(new SnapshotMessages.ErrorResponse("no"))).isEqualTo("066e6f");
        assertThatThrownBy(() -> SnapshotMessages.decode(new byte[] {7}))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("unknown snapshot message tag 7");
        assertThat(SnapshotMessages.decode(server.handle(new byte[] {1})))
                .isInstanceOf(SnapshotMessages.ErrorResponse.class);
    }

    private static String hex(SnapshotMessages.Message message) {
        return HexFormat.of().formatHex(SnapshotMessages.encode(message));
    }
}

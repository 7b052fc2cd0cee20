package dev.portolan.replication.mover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;

import dev.portolan.replication.generation.GenerationManifest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * Checks that a peer cannot exhaust the receiver's memory during a volume snapshot transfer. A
 * manifest is the snapshot's file list; each of its frames announces the total size, and small
 * manifests bypass the shared memory budget.
 */
class FrameLimitsTest {
    @Test
    void anOversizedFrameIsRefusedBeforeItsPayloadIsAllocated() throws IOException {
        var out = new ByteArrayOutputStream();
        new MoverFrame(MoverFrame.Type.PAGES, new byte[0]).write(new DataOutputStream(out));
        byte[] header = ByteBuffer.wrap(out.toByteArray()).putInt(6, Integer.MAX_VALUE).array();

        assertThatThrownBy(() ->
                        MoverFrame.read(new DataInputStream(new ByteArrayInputStream(header))))
                .hasMessageContaining("a frame of 2147483647 bytes");
    }

    @Test
    void largeManifestsShareOneBudget() throws IOException {
        var budget = new Semaphore(GenerationManifest.MAX_BYTES);
        try (var first = new ManifestFrameReader(budget);
                var second = new ManifestFrameReader(budget);
                var small = new ManifestFrameReader(budget)) {
            assertThatThrownBy(() -> first.read(manifestFrames(GenerationManifest.MAX_BYTES)))
                    .isInstanceOf(EOFException.class);
            assertThatThrownBy(() -> second.read(manifestFrames(5 << 20)))
                    .hasMessageContaining("no memory");
            assertThat(small.read(manifestFrames(2, 2))).hasSize(2);
        }
        assertThat(budget.availablePermits()).isEqualTo(GenerationManifest.MAX_BYTES);
    }

    @Test
    void aManifestCannotOutgrowItsFirstAnnouncement() {
        try (var reader = new ManifestFrameReader(new Semaphore(0))) {
            assertThatThrownBy(() -> reader.read(manifestFrames(2, GenerationManifest.MAX_BYTES)))
                    .hasMessageContaining("changes its size");
        }
    }

    /** Returns frames with one byte of content each. */
    private static DataInputStream manifestFrames(int... announcedBytes) throws IOException {
        var out = new ByteArrayOutputStream();
        for (int total : announcedBytes) {
            new MoverFrame(MoverFrame.Type.MANIFEST, ByteBuffer.allocate(5).putInt(total).array())
                    .write(new DataOutputStream(out));
        }
        return new DataInputStream(new ByteArrayInputStream(out.toByteArray()));
    }

    @ParameterizedTest
    @ValueSource(ints = {4096, 8 << 20})
    void aCompressionBombIsRefusedWhateverLengthItClaims(int declaredBytes) {
        byte[] bomb = Zstd.compress(new byte[8 << 20]);
        byte[] payload =
                ByteBuffer.allocate(PageSegment.HEADER_BYTES + bomb.length)
                        .putLong(0)
                        .putInt(declaredBytes)
                        .put(PageSegment.CODEC_ZSTD)
                        .put(bomb)
                        .array();

        assertThatThrownBy(() -> PageSegment.parse(new MoverFrame(MoverFrame.Type.PAGES, payload)))
                .isInstanceOf(IOException.class);
    }
}

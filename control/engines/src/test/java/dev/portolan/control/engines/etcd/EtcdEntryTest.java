package dev.portolan.control.engines.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.control.Term;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

class EtcdEntryTest {
    private static final EntryId ID =
            new EntryId("0000000000000001/00000000-0000-0000-0000-000000000002");
    private static final Instant TIME = Instant.ofEpochMilli(0x0102);

    /** The encodings of format 1 without their checksums, which later versions must still read. */
    private static final Map<String, EtcdEntry.Payload> FORMAT_1 =
            Map.of(
                    "430000000000000102000000016100000002" + "6263",
                    new EtcdEntry.Commands(List.of(UTF_8.encode("a"), UTF_8.encode("bc"))),
                    "4600000000000001020000000161",
                    new EtcdEntry.FirstFragment(UTF_8.encode("a")),
                    "4c000000000000010200000035"
                            + HexFormat.of().formatHex(ID.value().getBytes(UTF_8))
                            + "0000000162",
                    new EtcdEntry.LastFragment(ID, UTF_8.encode("b")),
                    "450000000000000102",
                    new EtcdEntry.Election(),
                    "5200000000000001020000000800000000000003e8",
                    new EtcdEntry.Restore(Duration.ofSeconds(1)));

    @Test
    void writesAndReadsFormat1() {
        FORMAT_1.forEach((hex, payload) -> {
            EtcdEntry entry = new EtcdEntry(ID, TIME, payload);

            assertThat(entry.encode()).isEqualTo(withChecksum(hex));
            assertThat(EtcdEntry.decode(ID, withChecksum(hex))).isEqualTo(entry);
        });
    }

    @Test
    void detectsAChangeOfAnyByte() {
        byte[] intact = withChecksum("4600000000000001020000000161");
        for (int i = 0; i < intact.length; i++) {
            byte[] altered = intact.clone();
            altered[i] ^= 1;

            assertThatThrownBy(() -> EtcdEntry.decode(ID, altered))
                    .hasMessageContaining("checksum");
        }
    }

    @Test
    void asksForANewerVersionAtAnUnknownTag() {
        assertThatThrownBy(() -> EtcdEntry.decode(ID, withChecksum("5a0000000000000102")))
                .hasMessageContaining("a newer version");
    }

    @Test
    void joinsInterleavedFragmentsAndCountsElectionsAsTerms() {
        LogCursor cursor =
                new LogCursor(new EtcdPosition(ID, 7, TIME, new Term(3), Optional.empty(), 0));
        EtcdEntry one = entry(new EtcdEntry.FirstFragment(UTF_8.encode("one ")));
        EtcdEntry two = entry(new EtcdEntry.FirstFragment(UTF_8.encode("two ")));
        Stream<EtcdEntry> log =
                Stream.of(
                        one,
                        two,
                        entry(new EtcdEntry.Election()),
                        entry(new EtcdEntry.LastFragment(two.id(), UTF_8.encode("b"))),
                        entry(new EtcdEntry.LastFragment(one.id(), UTF_8.encode("a"))));

        assertThat(
                        log.flatMap(entry -> cursor.advance(entry).stream())
                                .map(command -> new String(command, UTF_8)))
                .containsExactly("two b", "one a");
        assertThat(cursor.position().term()).isEqualTo(new Term(4));
        assertThat(cursor.position().index()).isEqualTo(12);
    }

    @Test
    void aLargeCommandFillsItsSegmentOnlyWithItsLastFragment() {
        LogCursor cursor =
                new LogCursor(new EtcdPosition(ID, 7, TIME, new Term(3), Optional.empty(), 0));
        EtcdEntry first =
                entry(
                        new EtcdEntry.FirstFragment(
                                ByteBuffer.allocate(EtcdEntry.MAX_PAYLOAD_BYTES)));

        assertThat(cursor.advance(first)).isEmpty();
        assertThat(cursor.position().writableSegment()).isEqualTo(1);

        assertThat(
                        cursor.advance(
                                entry(
                                        new EtcdEntry.LastFragment(
                                                first.id(), UTF_8.encode("rest")))))
                .hasSize(1);
        assertThat(cursor.position().writableSegment()).isEqualTo(2);
    }

    private static EtcdEntry entry(EtcdEntry.Payload payload) {
        return new EtcdEntry(EntryId.random(1), TIME, payload);
    }

    private static byte[] withChecksum(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return ByteBuffer.allocate(bytes.length + Integer.BYTES)
                .put(bytes)
                .putInt((int) crc.getValue())
                .array();
    }
}

package dev.portolan.discovery.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

class RecordTableTest {
    @Test
    void varintsAndStringsRoundTrip() {
        var writer = new PackedRecordWriter();
        long[] numbers = {0, 1, 127, 128, 300, Integer.MAX_VALUE, Long.MAX_VALUE, -1};
        for (long number : numbers) {
            writer.putVarLong(number);
        }
        writer.putString("");
        writer.putString("köln");

        PackedRecordReader reader = PackedRecordReader.of(writer.toBytes());

        for (long number : numbers) {
            assertThat(reader.readVarLong()).isEqualTo(number);
        }
        assertThat(reader.readString()).isEmpty();
        assertThat(reader.readString()).isEqualTo("köln");
        assertThat(reader.hasMore()).isFalse();
    }

    /**
     * Applies random operations to the table and to a HashMap, and compares periodic snapshots at
     * the end.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void behavesLikeAMapAndKeepsSnapshotsUnchanged(long seed) {
        var random = new SplittableRandom(seed);
        var builder = new RecordTableBuilder();
        Map<Integer, String> model = new HashMap<>();
        Map<RecordTable, Map<Integer, String>> snapshots = new HashMap<>();
        for (int step = 0; step < 30_000; step++) {
            int id = random.nextInt(6_000);
            if (random.nextInt(3) == 0) {
                builder.remove(key(id));
                model.remove(id);
            } else {
                String value = "v".repeat(random.nextInt(40)) + step;
                builder.put(key(id), record(id, value));
                model.put(id, value);
            }
            if (step % 5_000 == 4_999) {
                snapshots.put(builder.build(), Map.copyOf(model));
            }
        }
        snapshots.forEach((table, expected) -> {
            assertThat(table.size()).isEqualTo(expected.size());
            Map<Integer, String> found = new HashMap<>();
            table.forEach(record -> found.put(record.readVarInt(), record.readString()));
            assertThat(found).isEqualTo(expected);
            for (int id = 0; id < 6_000; id++) {
                PackedRecordReader record = table.find(key(id));
                assertThat(record == null ? null : record.readString()).isEqualTo(expected.get(id));
            }
        });
    }

    private static byte[] key(int id) {
        var writer = new PackedRecordWriter();
        writer.putVarLong(id);
        return writer.toBytes();
    }

    private static byte[] record(int id, String value) {
        var writer = new PackedRecordWriter();
        writer.putVarLong(id);
        writer.putString(value);
        return writer.toBytes();
    }

    @Test
    void theHashOfAKeyCannotBePredicted() {
        byte[] key = {1, 2, 3};
        assertThat(Stream.generate(() -> new RecordTableBuilder().hash(key)).limit(4).distinct())
                .hasSizeGreaterThan(1);
    }
}

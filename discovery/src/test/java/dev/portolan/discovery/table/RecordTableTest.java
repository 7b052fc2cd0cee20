package dev.portolan.discovery.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

class RecordTableTest {
    @Test
    void numbersAndTextsComeBack() {
        var writer = new RecordWriter();
        long[] numbers = {0, 1, 127, 128, 300, Integer.MAX_VALUE, Long.MAX_VALUE, -1};
        for (long number : numbers) {
            writer.putNumber(number);
        }
        writer.putText("");
        writer.putText("köln");

        RecordReader reader = RecordReader.of(writer.toBytes());

        for (long number : numbers) {
            assertThat(reader.readNumber()).isEqualTo(number);
        }
        assertThat(reader.readText()).isEmpty();
        assertThat(reader.readText()).isEqualTo("köln");
        assertThat(reader.hasMore()).isFalse();
    }

    /**
 * Applies random operations to the table and to a HashMap, and compares periodic snapshots at the end.
 */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void isAMapWhoseOldVersionsStay(long seed) {
        var random = new SplittableRandom(seed);
        var builder = new TableBuilder();
        Map<Integer, String> model = new HashMap<>();
        Map<RecordTable, Map<Integer, String>> taken = new HashMap<>();
        for (int step = 0; step < 30_000; step++) {
            int name = random.nextInt(6_000);
            if (random.nextInt(3) == 0) {
                builder.remove(key(name));
                model.remove(name);
            } else {
                String value = "v".repeat(random.nextInt(40)) + step;
                builder.put(key(name), record(name, value));
                model.put(name, value);
            }
            if (step % 5_000 == 4_999) {
                taken.put(builder.build(), Map.copyOf(model));
                builder = random.nextBoolean() ? builder : new TableBuilder(builder.build());
            }
        }
        taken.forEach((table, expected) -> {
            assertThat(table.size()).isEqualTo(expected.size());
            Map<Integer, String> found = new HashMap<>();
            table.forEach(record -> found.put(record.readCount(), record.readText()));
            assertThat(found).isEqualTo(expected);
            for (int name = 0; name < 6_000; name++) {
                RecordReader record = table.find(key(name));
                assertThat(record == null ? null : record.readText()).isEqualTo(expected.get(name));
            }
        });
    }

    private static byte[] key(int name) {
        var writer = new RecordWriter();
        writer.putNumber(name);
        return writer.toBytes();
    }

    private static byte[] record(int name, String value) {
        var writer = new RecordWriter();
        writer.putNumber(name);
        writer.putText(value);
        return writer.toBytes();
    }

    @Test
    void theHashOfAKeyCannotBePredicted() {
        byte[] key = {1, 2, 3};
        assertThat(Stream.generate(() -> new TableBuilder().hash(key)).limit(4).distinct())
                .hasSizeGreaterThan(1);
    }

    @Test
    void readsATableThatWasWrittenWithoutASeed() {
        byte[] key = {1, 2, 3};
        var head = new RecordWriter();
        head.putNumber(1);
        head.putNumber(1);
        var parts =
                List.of(head.toBytes(), Page.with(Page.EMPTY, RecordTable.hash(key, 0), key))
                        .iterator();
        assertThat(RecordTable.read(parts::next).find(key)).isNotNull();
    }
}

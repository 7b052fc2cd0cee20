package dev.portolan.control.engines.atomix.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;

import dev.portolan.control.engines.atomix.wire.RandomAtomixMessages.Sample;
import dev.portolan.control.raft.wire.WireFormatException;

import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.MetadataEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

class AtomixRpcsTest {
    private static final long GOLDEN_SEED = 2;
    private static final int MUTATIONS = 200;

    /**
     * The heap bytes allowed per input byte. Lists, their elements and error messages are larger
     * than their encoding.
     */
    private static final int MAX_ALLOCATION_FACTOR = 24;

    private static final int ALLOCATION_OVERHEAD_BYTES = 64 * 1024;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 5, 8, 13, 21, 34, 55, 89})
    void roundTripsEveryMessage(long seed) {
        messages(seed)
                .forEach((name, sample) -> {
                    byte[] bytes = sample.bytes();
                    assertThat(sample.roundTrip(bytes)).as(name).isEqualTo(bytes);
                    assertThat(sample.codec().decode(bytes)).as(name).hasToString(describe(sample));
                });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void rejectsTruncatedMessages(long seed) {
        messages(seed)
                .forEach((name, sample) -> {
                    byte[] bytes = sample.bytes();
                    for (int length = 0; length < bytes.length; length++) {
                        byte[] truncated = Arrays.copyOf(bytes, length);
                        assertThatThrownBy(() -> sample.codec().decode(truncated))
                                .as("%s truncated to %d bytes", name, length)
                                .isInstanceOf(WireFormatException.class)
                                .hasMessageContaining("no " + name);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 5, 8, 13, 21, 34, 55, 89})
    void decodesOrRejectsMutatedMessagesWithBoundedAllocation(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        messages(seed)
                .forEach((name, sample) -> {
                    byte[] bytes = sample.bytes();
                    for (int i = 0; i < MUTATIONS; i++) {
                        byte[] mutated = mutate(bytes, random);
                        long allocated = allocatedBy(() -> assertDecodesOrRejects(sample, mutated));
                        assertThat(allocated)
                                .as("%s, seed %d, change %d", name, seed, i)
                                .isLessThan(
                                        (long) mutated.length * MAX_ALLOCATION_FACTOR
                                                + ALLOCATION_OVERHEAD_BYTES);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void decodesOrRejectsRandomBytes(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        messages(seed)
                .values()
                .forEach(sample -> {
                    for (int i = 0; i < MUTATIONS; i++) {
                        byte[] noise = new byte[random.nextInt(400)];
                        random.nextBytes(noise);
                        assertDecodesOrRejects(sample, noise);
                    }
                });
    }

    @Test
    void matchesGoldenFile() throws IOException {
        Properties golden = new Properties();
        try (InputStream file = getClass().getResourceAsStream("messages-1.properties")) {
            assertThat(file).isNotNull();
            golden.load(new InputStreamReader(file, StandardCharsets.UTF_8));
        }
        Map<String, Sample<?>> samples = messages(GOLDEN_SEED);
        assertThat(golden).hasSameSizeAs(samples);
        samples.forEach((name, sample) -> {
            byte[] bytes = HexFormat.of().parseHex(golden.getProperty(name.replace(' ', '.')));
            assertThat(sample.bytes()).as(name).isEqualTo(bytes);
            assertThat(sample.roundTrip(bytes)).as(name).isEqualTo(bytes);
        });
    }

    @Test
    void refusesToEncodeUnsupportedEntries() {
        assertThatThrownBy(() -> encodeAppend(new MetadataEntry(1, 1, 1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unsupported log entry");
        assertThatThrownBy(() ->
                        encodeAppend(
                                new CommandEntry(
                                        1,
                                        1,
                                        1,
                                        1,
                                        new PrimitiveOperation(
                                                OperationId.command("other"), new byte[0]))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("other");
    }

    private static void encodeAppend(RaftLogEntry entry) {
        RandomAtomixMessages.MESSAGES
                .append()
                .request()
                .encode(new AppendRequest(1, "a", 0, 0, List.of(entry), 0));
    }

    private static Map<String, Sample<?>> messages(long seed) {
        return new RandomAtomixMessages(new SplittableRandom(seed)).all();
    }

    private static String describe(Sample<?> sample) {
        return sample.value().toString();
    }

    /**
     * Asserts that decoding returns a value or throws {@link WireFormatException}, and nothing
     * else.
     */
    private static void assertDecodesOrRejects(Sample<?> sample, byte[] bytes) {
        try {
            assertThat(sample.codec().decode(bytes)).isNotNull();
        } catch (WireFormatException e) {
            assertThat(e).hasMessageStartingWith("no " + sample.codec().name());
        }
    }

    private static byte[] mutate(byte[] bytes, RandomGenerator random) {
        byte[] mutated = bytes.clone();
        for (int i = random.nextInt(3); i >= 0; i--) {
            int offset = random.nextInt(mutated.length);
            if (random.nextInt(4) == 0 && offset + Integer.BYTES <= mutated.length) {
                ByteBuffer.wrap(mutated).putInt(offset, Integer.MAX_VALUE - random.nextInt(9));
            } else {
                mutated[offset] = (byte) random.nextInt();
            }
        }
        return mutated;
    }

    private static long allocatedBy(Runnable action) {
        if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
            long before = threads.getCurrentThreadAllocatedBytes();
            action.run();
            return threads.getCurrentThreadAllocatedBytes() - before;
        }
        throw new IllegalStateException("this JVM does not count allocations");
    }
}

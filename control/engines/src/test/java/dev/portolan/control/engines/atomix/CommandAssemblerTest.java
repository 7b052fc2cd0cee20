package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.log.CommandLog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Tests the reassembly of large commands that were split across several log entries. A leader that
 * is deposed midway leaves an incomplete sequence, which must be discarded. Assembled commands are
 * compared as {@code term:hash}.
 */
class CommandAssemblerTest {
    private final CommandAssembler assembler = new CommandAssembler();

    @ParameterizedTest
    @ValueSource(
            ints = {
                0,
                1,
                CommandFragments.MAX_FRAGMENT_BYTES,
                CommandFragments.MAX_FRAGMENT_BYTES + 1,
                3 * CommandFragments.MAX_FRAGMENT_BYTES,
                CommandLog.MAX_COMMAND_BYTES
            })
    void roundTripsCommandOfAnySize(int length) {
        byte[] command = command(length, length);
        List<byte[]> entries = CommandFragments.split(7, command);

        assertThat(entries)
                .allSatisfy(
                        entry -> assertThat(entry).hasSizeLessThan(AtomixOptions.MAX_ENTRY_BYTES))
                .hasSize(Math.max(1, Math.ceilDiv(length, CommandFragments.MAX_FRAGMENT_BYTES)));
        assertThat(assemble(entries)).containsExactly("7:" + Arrays.hashCode(command));
    }

    @Test
    void discardsCommandWithoutLastFragment() {
        byte[] large = command(3 * CommandFragments.MAX_FRAGMENT_BYTES, 1);
        byte[] small = command(10, 2);
        List<byte[]> entries = new ArrayList<>(CommandFragments.split(1, large).subList(0, 2));
        entries.addAll(CommandFragments.split(2, large));
        entries.addAll(CommandFragments.split(2, large).subList(0, 1));
        entries.addAll(CommandFragments.split(3, small));
        entries.addAll(CommandFragments.split(3, large).subList(0, 2));
        entries.addAll(CommandFragments.split(4, large));

        assertThat(assemble(entries))
                .containsExactly(
                        "2:" + Arrays.hashCode(large),
                        "3:" + Arrays.hashCode(small),
                        "4:" + Arrays.hashCode(large));
    }

    @Test
    void discardsFragmentsWithoutPredecessor() {
        byte[] large = command(3 * CommandFragments.MAX_FRAGMENT_BYTES, 1);
        List<byte[]> entries = new ArrayList<>(CommandFragments.split(1, large).subList(1, 3));
        entries.addAll(CommandFragments.split(2, large).subList(0, 1));
        entries.addAll(CommandFragments.split(3, large).subList(1, 3));
        entries.addAll(CommandFragments.split(3, large).subList(0, 1));
        entries.addAll(CommandFragments.split(3, large).subList(2, 3));

        assertThat(assemble(entries)).isEmpty();
    }

    @Test
    void resumesFromSnapshotBetweenAnyTwoEntries() {
        SplittableRandom random = new SplittableRandom(20);
        List<byte[]> entries = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            List<byte[]> fragments =
                    CommandFragments.split(
                            1 + i / 7,
                            command(random.nextInt(4 * CommandFragments.MAX_FRAGMENT_BYTES), i));
            entries.addAll(fragments.subList(0, random.nextInt(1, fragments.size() + 1)));
        }
        List<String> expected = assemble(entries);
        assertThat(expected).hasSizeBetween(10, 40);

        for (int snapshotAt = 0; snapshotAt <= entries.size(); snapshotAt++) {
            CommandAssembler before = new CommandAssembler();
            List<String> actual = assemble(before, entries.subList(0, snapshotAt));
            CommandAssembler after = new CommandAssembler();
            assemble(
                    after,
                    CommandFragments.split(9, command(2 * CommandFragments.MAX_FRAGMENT_BYTES, 9))
                            .subList(0, 1));
            after.restore(before.save());
            actual.addAll(assemble(after, entries.subList(snapshotAt, entries.size())));
            assertThat(actual).as("snapshot at entry " + snapshotAt).isEqualTo(expected);
        }
    }

    @Test
    void rejectsMalformedEntries() {
        assertThatThrownBy(() -> assemble(List.of(new byte[7])))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> assemble(List.of(fragment(~1L, 2, 2))))
                .hasMessageContaining("fragment 2 of 2");
        assertThatThrownBy(() -> assemble(List.of(fragment(~1L, -1, 2))))
                .hasMessageContaining("fragment -1 of 2");
        assertThatThrownBy(() -> assemble(List.of(fragment(~1L, 0, Integer.MAX_VALUE))))
                .hasMessageContaining("fragment 0 of");
    }

    private List<String> assemble(List<byte[]> entries) {
        return assemble(assembler, entries);
    }

    private static List<String> assemble(CommandAssembler assembler, List<byte[]> entries) {
        List<String> commands = new ArrayList<>();
        for (byte[] entry : entries) {
            assembler.add(
                    entry,
                    (term, command) -> commands.add(term.value() + ":" + Arrays.hashCode(command)));
        }
        return commands;
    }

    private static byte[] fragment(long term, int number, int count) {
        return ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES)
                .putLong(term)
                .putInt(number)
                .putInt(count)
                .array();
    }

    private static byte[] command(int length, long seed) {
        byte[] command = new byte[length];
        new SplittableRandom(seed).nextBytes(command);
        return command;
    }
}

package dev.portolan.control.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFailure;
import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.disk.MemoryDisk;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Member;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Checks the on-disk format against a golden file. Never edit that file: later releases must read what earlier ones wrote.
 */
class StoredFormatsTest {
    private static final int ROW = 32;
    private static final NodeName NODE = new NodeName("fra-1");
    private static final FatalHandler FATAL =
            (what, cause) -> {
                throw new AssertionError(what, cause);
            };

    private final MemoryDisk disk = new MemoryDisk();

    @Test
    void readsTheFilesOfFormat1() throws IOException {
        place(golden(), disk);

        Identity identity = Identity.of(disk, false, "europe", NODE, new Random(2));
        assertThat(identity.disk()).isEqualTo(new Random(1).nextLong());
        Ballots ballots = Ballots.open(disk, false, new DiskFailure(disk, FATAL));
        assertThat(ballots.term()).isEqualTo(3);
        assertThat(ballots.vote()).contains(new NodeName("fra-2"));
        try (Journal journal = journal(identity.disk())) {
            assertThat(journal.confirmed().confirmed()).isEqualTo(7);
            assertThat(journal.committed()).isEqualTo(6);
            Snapshot snapshot = journal.snapshot().orElseThrow();
            assertThat(snapshot.last()).isEqualTo(new Position(2, 2));
            assertThat(snapshot.members()).isEqualTo(members());
            assertThat(snapshot.state()).containsExactly('F', 2);
            assertThat(journal.read(1, 1_000))
                    .extracting(Entry::toString)
                    .containsExactly(
                            "NO_OP@1/2",
                            "CONF_CHANGE@2/2",
                            "COMMAND@3/3",
                            "COMMAND@4/3",
                            "COMMAND@5/3",
                            "COMMAND@6/3");
            assertThat(journal.read(7, 1_000).getFirst().payload()).isEqualTo(payload(7));
        }
    }

    @Test
    void writesThemToday() throws IOException {
        Identity identity = Identity.of(disk, true, "europe", NODE, new Random(1));
        Ballots.open(disk, true, new DiskFailure(disk, FATAL))
                .record(3, Optional.of(new NodeName("fra-2")));
        try (Journal journal = journal(identity.disk())) {
            journal.append(
                    List.of(
                            new Entry(new Position(1, 2), Entry.Kind.BEGIN, new byte[0]),
                            new Entry(
                                    new Position(2, 2),
                                    Entry.Kind.MEMBERS,
                                    Members.CODEC.encode(members()))));
            for (int index = 3; index <= 7; index++) {
                journal.append(
                        List.of(
                                new Entry(
                                        new Position(index, 3),
                                        Entry.Kind.COMMAND,
                                        payload(index))));
            }
            journal.force();
            journal.committed(6);
            journal.save(new Snapshot(new Position(2, 2), members(), new byte[] {'F', 2}));
        }
        assertThat(dump(disk)).isEqualTo(golden());
    }

    private Journal journal(long id) throws IOException {
        return Journal.open(disk, id, new Sizes(320, 0, 0), Runnable::run, FATAL);
    }

    private static Members members() {
        return new Members(
                List.of(
                        new Member(new NodeAddress(NODE, "10.0.0.1", 7300), true, 5),
                        Member.joining(new NodeAddress(new NodeName("fra-2"), "10.0.0.2", 7300))));
    }

    private static byte[] payload(int index) {
        return "command %d".formatted(index).getBytes(StandardCharsets.US_ASCII);
    }

    private static String golden() throws IOException {
        try (InputStream in = StoredFormatsTest.class.getResourceAsStream("node-1.txt")) {
            assertThat(in).as("the golden file").isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    /**
 * Returns a hex dump of each file with its name and size, omitting all-zero rows.
 */
    private static String dump(MemoryDisk disk) {
        StringBuilder text = new StringBuilder();
        for (String name : disk.names()) {
            byte[] content = disk.content(name);
            text.append("%s %d%n".formatted(name, content.length));
            for (int at = 0; at < content.length; at += ROW) {
                int end = Math.min(at + ROW, content.length);
                String row = HexFormat.of().formatHex(content, at, end);
                if (!row.matches("0*")) {
                    text.append("%6d %s%n".formatted(at, row));
                }
            }
        }
        return text.toString();
    }

    private static void place(String dump, Disk disk) throws IOException {
        DiskFile file = null;
        for (String line : dump.lines().toList()) {
            String[] words = line.strip().split(" ", 2);
            if (line.startsWith(" ") && file != null) {
                file.write(
                        ByteBuffer.wrap(HexFormat.of().parseHex(words[1])),
                        Long.parseLong(words[0]));
            } else {
                file = disk.create(words[0]);
                file.write(ByteBuffer.allocate(Integer.parseInt(words[1])), 0);
            }
        }
    }
}

package dev.portolan.control.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFailureHandler;
import dev.portolan.control.raft.disk.DiskFile;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.raft.disk.MemoryDisk;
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
 * Checks the on-disk format against a golden file. Never edit that file: later releases must read
 * what earlier ones wrote.
 */
class StoredFormatsTest {
    private static final int ROW_BYTES = 32;
    private static final NodeName NODE = new NodeName("fra-1");
    private static final FatalHandler FATAL =
            (description, cause) -> {
                throw new AssertionError(description, cause);
            };

    private final MemoryDisk disk = new MemoryDisk();

    @Test
    void readsFormat1() throws IOException {
        loadDump(golden(), disk);

        DiskIdentity identity =
                DiskIdentity.readOrCreate(disk, false, "europe", NODE, new Random(2));
        assertThat(identity.disk()).isEqualTo(new Random(1).nextLong());
        HardStateFile hardState =
                HardStateFile.open(disk, false, new DiskFailureHandler(disk, FATAL));
        assertThat(hardState.currentTerm()).isEqualTo(3);
        assertThat(hardState.votedFor()).contains(new NodeName("fra-2"));
        try (Journal journal = openJournal(identity.disk())) {
            assertThat(journal.durableIndex().index()).isEqualTo(7);
            assertThat(journal.commitIndex()).isEqualTo(6);
            RaftSnapshot snapshot = journal.snapshot().orElseThrow();
            assertThat(snapshot.lastIncluded()).isEqualTo(new LogPosition(2, 2));
            assertThat(snapshot.membership()).isEqualTo(membership());
            assertThat(snapshot.data()).containsExactly('F', 2);
            assertThat(journal.read(1, 1_000))
                    .extracting(LogEntry::toString)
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
    void writesFormat1() throws IOException {
        DiskIdentity identity =
                DiskIdentity.readOrCreate(disk, true, "europe", NODE, new Random(1));
        HardStateFile.open(disk, true, new DiskFailureHandler(disk, FATAL))
                .save(3, Optional.of(new NodeName("fra-2")));
        try (Journal journal = openJournal(identity.disk())) {
            journal.append(
                    List.of(
                            new LogEntry(new LogPosition(1, 2), LogEntry.Kind.NO_OP, new byte[0]),
                            new LogEntry(
                                    new LogPosition(2, 2),
                                    LogEntry.Kind.CONF_CHANGE,
                                    RaftMembership.CODEC.encode(membership()))));
            for (int index = 3; index <= 7; index++) {
                journal.append(
                        List.of(
                                new LogEntry(
                                        new LogPosition(index, 3),
                                        LogEntry.Kind.COMMAND,
                                        payload(index))));
            }
            journal.sync();
            journal.saveCommitIndex(6);
            journal.saveSnapshot(
                    new RaftSnapshot(new LogPosition(2, 2), membership(), new byte[] {'F', 2}));
        }
        assertThat(dump(disk)).isEqualTo(golden());
    }

    private Journal openJournal(long diskId) throws IOException {
        return Journal.open(disk, diskId, new JournalSizes(320, 0, 0), Runnable::run, FATAL);
    }

    private static RaftMembership membership() {
        return new RaftMembership(
                List.of(
                        new RaftMember(new NodeAddress(NODE, "10.0.0.1", 7300), true, 5),
                        RaftMember.learner(
                                new NodeAddress(new NodeName("fra-2"), "10.0.0.2", 7300))));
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

    /** Returns a hex dump of each file with its name and size, omitting all-zero rows. */
    private static String dump(MemoryDisk disk) {
        StringBuilder text = new StringBuilder();
        for (String name : disk.listFiles()) {
            byte[] content = disk.content(name);
            text.append("%s %d%n".formatted(name, content.length));
            for (int offset = 0; offset < content.length; offset += ROW_BYTES) {
                int end = Math.min(offset + ROW_BYTES, content.length);
                String row = HexFormat.of().formatHex(content, offset, end);
                if (!row.matches("0*")) {
                    text.append("%6d %s%n".formatted(offset, row));
                }
            }
        }
        return text.toString();
    }

    private static void loadDump(String dump, Disk disk) throws IOException {
        DiskFile file = null;
        for (String line : dump.lines().toList()) {
            String[] fields = line.strip().split(" ", 2);
            if (line.startsWith(" ") && file != null) {
                file.write(
                        ByteBuffer.wrap(HexFormat.of().parseHex(fields[1])),
                        Long.parseLong(fields[0]));
            } else {
                file = disk.create(fields[0]);
                file.write(ByteBuffer.allocate(Integer.parseInt(fields[1])), 0);
            }
        }
    }
}

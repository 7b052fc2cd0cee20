package dev.portolan.control.raft.disk;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/**
 * An in-memory {@link Disk} that injects power losses and I/O errors. Synced data survives a power
 * loss. Each unsynced sector reverts to a random state that it had since the last sync, and a
 * random prefix of the unsynced directory changes survives.
 */
public final class MemoryDisk implements Disk {
    /** Smaller than a real sector, so that even small files tear at many offsets. */
    public static final int SECTOR_BYTES = 32;

    private final TreeMap<String, Inode> files = new TreeMap<>();
    private final List<TreeMap<String, Inode>> unsynced = new ArrayList<>();
    private TreeMap<String, Inode> synced = new TreeMap<>();
    private int operationsLeft = Integer.MAX_VALUE;
    private @Nullable String failureMessage;
    private int operationCount;
    private Runnable beforeWrite = () -> {};

    /** Thrown by the operation during which the power fails. */
    public static final class PowerLossException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Write {
        private final int position;
        private final byte[] bytes;

        private Write(int position, byte[] bytes) {
            this.position = position;
            this.bytes = bytes;
        }

        int end() {
            return position + bytes.length;
        }
    }

    private static final class Inode {
        private byte[] content;
        private byte[] synced;
        private final List<Write> unsynced = new ArrayList<>();

        private Inode(byte[] synced) {
            this.content = synced.clone();
            this.synced = synced;
        }
    }

    /** Lets {@code count} more mutating operations succeed, then simulates a power loss. */
    public void losePowerAfter(int count) {
        operationsLeft = count;
        failureMessage = null;
    }

    /**
     * Lets {@code count} more mutating operations succeed, then fails each one with {@code
     * message}.
     */
    public void failAfter(int count, String message) {
        operationsLeft = count;
        failureMessage = message;
    }

    /** Returns the number of mutating operations so far. */
    public int operationCount() {
        return operationCount;
    }

    public void beforeEveryWrite(Runnable action) {
        beforeWrite = action;
    }

    /** Returns the disk after a power loss that discards all unsynced data. */
    public MemoryDisk withOnlySyncedData() {
        MemoryDisk result = new MemoryDisk();
        synced.forEach((name, inode) -> result.files.put(name, new Inode(inode.synced.clone())));
        result.synced = new TreeMap<>(result.files);
        return result;
    }

    /** Returns the disk after a power loss that discards a random part of the unsynced data. */
    public MemoryDisk afterPowerLoss(Random random) {
        int pick = random.nextInt(unsynced.size() + 1);
        TreeMap<String, Inode> names = pick == 0 ? synced : unsynced.get(pick - 1);
        MemoryDisk result = new MemoryDisk();
        names.forEach((name, inode) ->
                result.files.put(name, new Inode(survivingContent(inode, random))));
        result.synced = new TreeMap<>(result.files);
        return result;
    }

    /**
     * Returns a copy that keeps unsynced writes, as the page cache does when only the process dies.
     */
    public MemoryDisk afterProcessCrash() {
        MemoryDisk result = new MemoryDisk();
        files.forEach((name, inode) -> {
            Inode copy = new Inode(inode.synced);
            copy.content = inode.content.clone();
            copy.unsynced.addAll(inode.unsynced);
            result.files.put(name, copy);
        });
        result.synced = new TreeMap<>(result.files);
        return result;
    }

    private static byte[] survivingContent(Inode inode, Random random) {
        int size = inode.synced.length;
        for (Write write : inode.unsynced.subList(0, random.nextInt(inode.unsynced.size() + 1))) {
            size = Math.max(size, write.end());
        }
        byte[] surviving = Arrays.copyOf(inode.synced, size);
        boolean keepsMostWrites = random.nextBoolean();
        for (int offset = 0; offset < size; offset += SECTOR_BYTES) {
            int end = Math.min(offset + SECTOR_BYTES, size);
            for (Write write : inode.unsynced) {
                int from = Math.max(offset, write.position);
                int to = Math.min(end, write.end());
                if (from < to) {
                    if (random.nextInt(8) == 0 || (!keepsMostWrites && random.nextBoolean())) {
                        break;
                    }
                    System.arraycopy(
                            write.bytes, from - write.position, surviving, from, to - from);
                }
            }
        }
        return surviving;
    }

    @Override
    public synchronized List<String> listFiles() {
        return List.copyOf(files.keySet());
    }

    @Override
    public synchronized DiskFile create(String name) throws IOException {
        beginOperation();
        Inode inode = new Inode(new byte[0]);
        files.put(name, inode);
        recordDirectoryChange();
        return new OpenFile(inode);
    }

    @Override
    public synchronized DiskFile open(String name) throws IOException {
        Inode inode = files.get(name);
        if (inode == null) {
            throw new NoSuchFileException(name);
        }
        return new OpenFile(inode);
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        beginOperation();
        Inode inode = files.remove(from);
        if (inode != null) {
            files.put(to, inode);
        }
        recordDirectoryChange();
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        beginOperation();
        files.remove(name);
        recordDirectoryChange();
    }

    @Override
    public synchronized void syncDirectory() throws IOException {
        beginOperation();
        synced = new TreeMap<>(files);
        unsynced.clear();
    }

    @Override
    public long freeBytes() {
        return 3 * 1024 * 1024;
    }

    @Override
    public String describe(String name) {
        return "memory/" + name;
    }

    /** Corrupts one bit of a file. */
    public void flipBit(String name, int bit) {
        byte[] content = content(name);
        content[bit / 8] ^= (byte) (1 << bit % 8);
    }

    /** Returns a file's backing array, which the test may modify. */
    public byte[] content(String name) {
        Inode inode = files.get(name);
        return inode == null ? new byte[0] : inode.content;
    }

    private void recordDirectoryChange() {
        unsynced.add(new TreeMap<>(files));
    }

    private void beginOperation() throws IOException {
        if (operationsLeft == 0) {
            if (failureMessage != null) {
                throw new IOException(failureMessage);
            }
            throw new PowerLossException();
        }
        operationsLeft--;
        operationCount++;
    }

    private final class OpenFile implements DiskFile {
        private final Inode inode;

        private OpenFile(Inode inode) {
            this.inode = inode;
        }

        @Override
        public long size() {
            return inode.content.length;
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            beforeWrite.run();
            synchronized (MemoryDisk.this) {
                beginOperation();
                byte[] data = new byte[bytes.remaining()];
                bytes.get(data);
                Write write = new Write((int) position, data);
                if (write.end() > inode.content.length) {
                    inode.content = Arrays.copyOf(inode.content, write.end());
                }
                System.arraycopy(data, 0, inode.content, write.position, data.length);
                inode.unsynced.add(write);
            }
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            if (position + target.remaining() > inode.content.length) {
                throw new EOFException();
            }
            target.put(inode.content, (int) position, target.remaining());
        }

        @Override
        public void sync() throws IOException {
            synchronized (MemoryDisk.this) {
                beginOperation();
                inode.synced = inode.content.clone();
                inode.unsynced.clear();
            }
        }

        @Override
        public void close() {}
    }
}

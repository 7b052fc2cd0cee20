package dev.portolan.control.disk;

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
 * An in-memory {@link Disk} that injects power losses and I/O errors. Synced data survives a power loss. Each unsynced sector reverts to a random state that it had since the last sync, and a random prefix of the unsynced directory changes survives.
 */
public final class MemoryDisk implements Disk {
    /**
 * Smaller than a real sector, so that even small files tear at many offsets.
 */
    public static final int SECTOR = 32;

    private final TreeMap<String, Node> now = new TreeMap<>();
    private final List<TreeMap<String, Node>> since = new ArrayList<>();
    private TreeMap<String, Node> forced = new TreeMap<>();
    private int stepsLeft = Integer.MAX_VALUE;
    private @Nullable String failure;
    private int steps;
    private Runnable beforeWrite = () -> {};

    /**
 * Thrown by the operation during which the power fails.
 */
    public static final class PowerCut extends RuntimeException {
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

    private static final class Node {
        private byte[] content;
        private byte[] forced;
        private final List<Write> since = new ArrayList<>();

        private Node(byte[] forced) {
            this.content = forced.clone();
            this.forced = forced;
        }
    }

    /**
 * Lets {@code count} more mutating operations succeed, then simulates a power loss.
 */
    public void cutAfter(int count) {
        stepsLeft = count;
        failure = null;
    }

    /**
 * Lets {@code count} more mutating operations succeed, then fails each one with {@code message}.
 */
    public void failAfter(int count, String message) {
        stepsLeft = count;
        failure = message;
    }

    /**
 * Returns the number of mutating operations so far.
 */
    public int steps() {
        return steps;
    }

    public void beforeEveryWrite(Runnable action) {
        beforeWrite = action;
    }

    /**
 * Returns the disk after a power loss that discards all unsynced data.
 */
    public MemoryDisk rolledBack() {
        MemoryDisk next = new MemoryDisk();
        forced.forEach((name, node) -> next.now.put(name, new Node(node.forced.clone())));
        next.forced = new TreeMap<>(next.now);
        return next;
    }

    /**
 * Returns the disk after a power loss that discards a random part of the unsynced data.
 */
    public MemoryDisk restarted(Random random) {
        int pick = random.nextInt(since.size() + 1);
        TreeMap<String, Node> names = pick == 0 ? forced : since.get(pick - 1);
        MemoryDisk next = new MemoryDisk();
        names.forEach((name, node) -> next.now.put(name, new Node(left(node, random))));
        next.forced = new TreeMap<>(next.now);
        return next;
    }

    /**
 * Returns a copy that keeps unsynced writes, as the page cache does when only the process dies.
 */
    public MemoryDisk copied() {
        MemoryDisk next = new MemoryDisk();
        now.forEach((name, node) -> {
            Node copy = new Node(node.forced);
            copy.content = node.content.clone();
            copy.since.addAll(node.since);
            next.now.put(name, copy);
        });
        next.forced = new TreeMap<>(next.now);
        return next;
    }

    private static byte[] left(Node node, Random random) {
        int size = node.forced.length;
        for (Write write : node.since.subList(0, random.nextInt(node.since.size() + 1))) {
            size = Math.max(size, write.end());
        }
        byte[] left = Arrays.copyOf(node.forced, size);
        boolean isMuchLeft = random.nextBoolean();
        for (int at = 0; at < size; at += SECTOR) {
            int end = Math.min(at + SECTOR, size);
            for (Write write : node.since) {
                int from = Math.max(at, write.position);
                int to = Math.min(end, write.end());
                if (from < to) {
                    if (random.nextInt(8) == 0 || (!isMuchLeft && random.nextBoolean())) {
                        break;
                    }
                    System.arraycopy(write.bytes, from - write.position, left, from, to - from);
                }
            }
        }
        return left;
    }

    @Override
    public synchronized List<String> names() {
        return List.copyOf(now.keySet());
    }

    @Override
    public synchronized DiskFile create(String name) throws IOException {
        step();
        Node node = new Node(new byte[0]);
        now.put(name, node);
        renamed();
        return new OpenFile(node);
    }

    @Override
    public synchronized DiskFile open(String name) throws IOException {
        Node node = now.get(name);
        if (node == null) {
            throw new NoSuchFileException(name);
        }
        return new OpenFile(node);
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        step();
        Node node = now.remove(from);
        if (node != null) {
            now.put(to, node);
        }
        renamed();
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        step();
        now.remove(name);
        renamed();
    }

    @Override
    public synchronized void forceNames() throws IOException {
        step();
        forced = new TreeMap<>(now);
        since.clear();
    }

    @Override
    public long free() {
        return 3 * 1024 * 1024;
    }

    @Override
    public String describe(String name) {
        return "memory/" + name;
    }

    /**
 * Corrupts one bit of a file.
 */
    public void flip(String name, int bit) {
        byte[] content = content(name);
        content[bit / 8] ^= (byte) (1 << bit % 8);
    }

    /**
 * Returns a file's backing array, which the test may modify.
 */
    public byte[] content(String name) {
        Node node = now.get(name);
        return node == null ? new byte[0] : node.content;
    }

    private void renamed() {
        since.add(new TreeMap<>(now));
    }

    private void step() throws IOException {
        if (stepsLeft == 0) {
            if (failure != null) {
                throw new IOException(failure);
            }
            throw new PowerCut();
        }
        stepsLeft--;
        steps++;
    }

    private final class OpenFile implements DiskFile {
        private final Node node;

        private OpenFile(Node node) {
            this.node = node;
        }

        @Override
        public long size() {
            return node.content.length;
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            beforeWrite.run();
            synchronized (MemoryDisk.this) {
                step();
                byte[] part = new byte[bytes.remaining()];
                bytes.get(part);
                Write write = new Write((int) position, part);
                if (write.end() > node.content.length) {
                    node.content = Arrays.copyOf(node.content, write.end());
                }
                System.arraycopy(part, 0, node.content, write.position, part.length);
                node.since.add(write);
            }
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            if (position + target.remaining() > node.content.length) {
                throw new EOFException();
            }
            target.put(node.content, (int) position, target.remaining());
        }

        @Override
        public void force() throws IOException {
            synchronized (MemoryDisk.this) {
                step();
                node.forced = node.content.clone();
                node.since.clear();
            }
        }

        @Override
        public void close() {}
    }
}

package dev.portolan.dns.socket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A Linux UDP socket that transfers up to {@link #BATCH} packets per {@code recvmmsg} or {@code sendmmsg} call. Each response overwrites the buffer of its query.
 */
final class BatchSocket implements UdpSocket {
    private static final Logger log = LoggerFactory.getLogger(BatchSocket.class);

    /**
 * The field offsets in {@code struct mmsghdr}.
 */
    private static final int NAME = 0;

    private static final int NAME_LENGTH = 8;
    private static final int VECTORS = 16;
    private static final int VECTOR_COUNT = 24;
    private static final int INFO = 32;
    private static final int INFO_LENGTH = 40;
    private static final int LENGTH = 56;
    private static final int HEADER = 64;

    /**
 * The size of {@code struct iovec}: a pointer and a length.
 */
    private static final int VECTOR = 16;

    /**
 * The distance between packet buffers. With a power of two, the starts of all packets would compete for the same CPU cache sets.
 */
    private static final int ROOM = MAX_PACKET + 192;

    private final BoundSocket socket;

    /**
 * Read-locked during system calls, so that the descriptor cannot be closed and reused for another file meanwhile.
 */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    private volatile boolean isClosed;

    /**
 * This field and the following ones are confined to the receiving thread.
 */
    private final MemorySegment errors;

    private final MemorySegment names;
    private final MemorySegment infos;
    private final MemorySegment packets;
    private final MemorySegment incoming;
    private final MemorySegment outgoing;
    private final MemorySegment outgoingVectors;
    private int received;
    private int queued;

    /**
 * Takes ownership of the socket.
 */
    BatchSocket(BoundSocket socket) {
        this.socket = socket;
        Arena arena = Arena.ofAuto();
        errors = Libc.newErrors(arena);
        names = arena.allocate((long) BATCH * SocketName.SIZE, Long.BYTES);
        infos = arena.allocate((long) BATCH * PacketInfo.SIZE, Long.BYTES);
        packets = arena.allocate((long) BATCH * ROOM, Long.BYTES);
        incoming = arena.allocate((long) BATCH * HEADER, Long.BYTES);
        outgoing = arena.allocate((long) BATCH * HEADER, Long.BYTES);
        outgoingVectors = arena.allocate((long) BATCH * VECTOR, Long.BYTES);
        MemorySegment vectors = arena.allocate((long) BATCH * VECTOR, Long.BYTES);
        for (int i = 0; i < BATCH; i++) {
            setName(incoming, i, names.address() + (long) i * SocketName.SIZE, SocketName.SIZE);
            setPacket(incoming, i, vectors, packets.address() + (long) i * ROOM, MAX_PACKET);
            if (socket.tellsReceivers()) {
                setInfo(incoming, i, infos.address() + (long) i * PacketInfo.SIZE, PacketInfo.SIZE);
            }
        }
    }

    @Override
    public InetSocketAddress address() {
        return socket.address();
    }

    @Override
    public int receive(boolean wait) throws IOException {
        for (int i = 0; i < received; i++) {
            incoming.set(ValueLayout.JAVA_INT, (long) i * HEADER + NAME_LENGTH, SocketName.SIZE);
            if (socket.tellsReceivers()) {
                incoming.set(
                        ValueLayout.JAVA_LONG, (long) i * HEADER + INFO_LENGTH, PacketInfo.SIZE);
            }
        }
        received = 0;
        int flags = wait ? Libc.MSG_WAITFORONE : Libc.MSG_DONTWAIT;
        while (true) {
            int count;
            use.readLock().lock();
            try {
                requireOpen();
                count = Libc.receive(errors, socket.descriptor(), incoming, BATCH, flags);
            } finally {
                use.readLock().unlock();
            }
            requireOpen(); // Closing the socket also wakes a blocked call.
            if (count >= 0) {
                received = count;
                return count;
            }
            int error = Libc.error(errors);
            if (error == Libc.EAGAIN && !wait) {
                return 0;
            }
            if (error != Libc.EINTR) {
                throw new SocketException(Libc.words(error));
            }
        }
    }

    private void requireOpen() throws ClosedChannelException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
    }

    @Override
    public int read(int packet, byte[] into) {
        int length = incoming.get(ValueLayout.JAVA_INT, (long) packet * HEADER + LENGTH);
        MemorySegment.copy(packets, ValueLayout.JAVA_BYTE, (long) packet * ROOM, into, 0, length);
        return length;
    }

    @Override
    public InetSocketAddress sender(int packet) {
        return SocketName.read(names, (long) packet * SocketName.SIZE);
    }

    @Override
    public InetAddress receiver(int packet) {
        return isTold(packet)
                ? PacketInfo.read(infos, (long) packet * PacketInfo.SIZE, socket.family())
                : socket.address().getAddress();
    }

    private boolean isTold(int packet) {
        return socket.tellsReceivers()
                && incoming.get(ValueLayout.JAVA_LONG, (long) packet * HEADER + INFO_LENGTH) > 0;
    }

    @Override
    public void reply(int packet, byte[] bytes, int length) throws IOException {
        if (length > MAX_PACKET) {
            try {
                send(bytes, length, receiver(packet), sender(packet));
            } catch (SocketException e) {
                log.debug("event=dns.udp.unsent client={} detail={}", sender(packet), e.toString());
            }
            return;
        }
        long at = (long) packet * ROOM;
        MemorySegment.copy(bytes, 0, packets, ValueLayout.JAVA_BYTE, at, length);
        setName(
                outgoing,
                queued,
                names.address() + (long) packet * SocketName.SIZE,
                incoming.get(ValueLayout.JAVA_INT, (long) packet * HEADER + NAME_LENGTH));
        setPacket(outgoing, queued, outgoingVectors, packets.address() + at, length);
        if (socket.tellsReceivers()) {
            long info = (long) packet * PacketInfo.SIZE;
            int told = isTold(packet) ? PacketInfo.forReply(infos, info, socket.family()) : 0;
            setInfo(outgoing, queued, infos.address() + info, told);
        }
        queued++;
    }

    @Override
    public void flush() throws IOException {
        int count = queued;
        queued = 0;
        for (int sent = 0; sent < count; ) {
            MemorySegment rest = outgoing.asSlice((long) sent * HEADER);
            int done = send(errors, rest, count - sent);
            if (done < 0 && Libc.error(errors) == Libc.EMSGSIZE) {
                done = sendInPieces(errors, rest);
            }
            if (done < 0 && Libc.error(errors) != Libc.EINTR) {
                log.debug("event=dns.udp.unsent detail={}", Libc.words(Libc.error(errors)));
                sent++;
            }
            sent += Math.max(0, done);
        }
    }

    @Override
    public void send(byte[] bytes, int length, InetAddress from, InetSocketAddress to)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocate(SocketName.SIZE, Long.BYTES);
            MemorySegment packet = arena.allocate(length);
            MemorySegment.copy(bytes, 0, packet, ValueLayout.JAVA_BYTE, 0, length);
            MemorySegment header = arena.allocate(HEADER, Long.BYTES);
            MemorySegment vector = arena.allocate(VECTOR, Long.BYTES);
            setName(header, 0, name.address(), SocketName.write(name, to, socket.family()));
            setPacket(header, 0, vector, packet.address(), length);
            if (socket.tellsReceivers() && !from.isAnyLocalAddress()) {
                MemorySegment info = arena.allocate(PacketInfo.SIZE, Long.BYTES);
                setInfo(header, 0, info.address(), PacketInfo.write(info, from, socket.family()));
            }
            MemorySegment own = Libc.newErrors(arena);
            int done;
            do {
                done = send(own, header, 1);
                if (done < 0 && Libc.error(own) == Libc.EMSGSIZE) {
                    done = sendInPieces(own, header);
                }
            } while (done < 0 && Libc.error(own) == Libc.EINTR);
            if (done < 0) {
                throw new SocketException(Libc.words(Libc.error(own)));
            }
        }
    }

    /**
 * Sends the first message with IP fragmentation allowed, because it exceeds the MTU.
 */
    private synchronized int sendInPieces(MemorySegment state, MemorySegment messages)
            throws IOException {
        requireOpen();
        socket.allowPieces(true);
        try {
            return send(state, messages, 1);
        } finally {
            socket.preferWhole();
        }
    }

    private int send(MemorySegment state, MemorySegment messages, int count) throws IOException {
        use.readLock().lock();
        try {
            requireOpen();
            return Libc.send(state, socket.descriptor(), messages, count);
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = Libc.newErrors(arena);
            // Fails with ENOTCONN on a UDP socket, but still wakes a blocked receiver.
            Libc.call(Libc.SHUTDOWN, state, socket.descriptor(), Libc.SHUT_RDWR);
            use.writeLock().lock();
            try {
                Libc.call(Libc.CLOSE, state, socket.descriptor());
            } finally {
                use.writeLock().unlock();
            }
        }
    }

    private static void setName(MemorySegment headers, int index, long name, int length) {
        long at = (long) index * HEADER;
        headers.set(ValueLayout.JAVA_LONG, at + NAME, name);
        headers.set(ValueLayout.JAVA_INT, at + NAME_LENGTH, length);
    }

    private static void setInfo(MemorySegment headers, int index, long info, int length) {
        long at = (long) index * HEADER;
        headers.set(ValueLayout.JAVA_LONG, at + INFO, info);
        headers.set(ValueLayout.JAVA_LONG, at + INFO_LENGTH, length);
    }

    private static void setPacket(
            MemorySegment headers, int index, MemorySegment vectors, long packet, int length) {
        long vector = (long) index * VECTOR;
        vectors.set(ValueLayout.JAVA_LONG, vector, packet);
        vectors.set(ValueLayout.JAVA_LONG, vector + Long.BYTES, length);
        long at = (long) index * HEADER;
        headers.set(ValueLayout.JAVA_LONG, at + VECTORS, vectors.address() + vector);
        headers.set(ValueLayout.JAVA_LONG, at + VECTOR_COUNT, 1);
    }
}

package dev.portolan.dns.socket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A Linux UDP socket that transfers up to {@link UdpSocket#BATCH_SIZE} packets per {@code recvmmsg}
 * or {@code sendmmsg} call. Each response overwrites the buffer of its query.
 */
final class BatchUdpSocket implements UdpSocket {
    private static final Logger log = LoggerFactory.getLogger(BatchUdpSocket.class);

    /** The field offsets in {@code struct mmsghdr}. */
    private static final int MSG_NAME = 0;

    private static final int MSG_NAMELEN = 8;
    private static final int MSG_IOV = 16;
    private static final int MSG_IOVLEN = 24;
    private static final int MSG_CONTROL = 32;
    private static final int MSG_CONTROLLEN = 40;
    private static final int MSG_LEN = 56;
    private static final int MMSGHDR_BYTES = 64;

    /** The size of {@code struct iovec}: a pointer and a length. */
    private static final int IOVEC_BYTES = 16;

    /**
     * The distance between packet buffers. With a power of two, the starts of all packets would
     * compete for the same CPU cache sets.
     */
    private static final int PACKET_STRIDE = MAX_PACKET_BYTES + 192;

    /** Room for the structs of one {@link #send}, with their alignment. */
    private static final long SEND_STRUCT_BYTES = 256;

    private final LinuxUdpDescriptor socket;

    /**
     * Read-locked during system calls, so that the descriptor cannot be closed and reused for
     * another file meanwhile.
     */
    private final ReadWriteLock descriptorLock = new ReentrantReadWriteLock();

    private volatile boolean isClosed;

    /** This field and the following ones are confined to the receiving thread. */
    private final MemorySegment callState;

    private final MemorySegment peerAddresses;
    private final MemorySegment packetInfos;
    private final MemorySegment packets;
    private final MemorySegment incoming;
    private final MemorySegment outgoing;
    private final MemorySegment outgoingVectors;
    private int received;
    private int queued;

    /** Takes ownership of the socket. */
    BatchUdpSocket(LinuxUdpDescriptor socket) {
        this.socket = socket;
        Arena arena = Arena.ofAuto();
        callState = Libc.newCallState(arena);
        peerAddresses = arena.allocate((long) BATCH_SIZE * SockaddrCodec.SIZE, Long.BYTES);
        packetInfos = arena.allocate((long) BATCH_SIZE * PacketInfo.SIZE, Long.BYTES);
        packets = arena.allocate((long) BATCH_SIZE * PACKET_STRIDE, Long.BYTES);
        incoming = arena.allocate((long) BATCH_SIZE * MMSGHDR_BYTES, Long.BYTES);
        outgoing = arena.allocate((long) BATCH_SIZE * MMSGHDR_BYTES, Long.BYTES);
        outgoingVectors = arena.allocate((long) BATCH_SIZE * IOVEC_BYTES, Long.BYTES);
        MemorySegment vectors = arena.allocate((long) BATCH_SIZE * IOVEC_BYTES, Long.BYTES);
        for (int i = 0; i < BATCH_SIZE; i++) {
            setName(
                    incoming,
                    i,
                    peerAddresses.address() + (long) i * SockaddrCodec.SIZE,
                    SockaddrCodec.SIZE);
            setPacket(
                    incoming,
                    i,
                    vectors,
                    packets.address() + (long) i * PACKET_STRIDE,
                    MAX_PACKET_BYTES);
            if (socket.packetInfoEnabled()) {
                setControl(
                        incoming,
                        i,
                        packetInfos.address() + (long) i * PacketInfo.SIZE,
                        PacketInfo.SIZE);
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
            incoming.set(
                    ValueLayout.JAVA_INT,
                    (long) i * MMSGHDR_BYTES + MSG_NAMELEN,
                    SockaddrCodec.SIZE);
            if (socket.packetInfoEnabled()) {
                incoming.set(
                        ValueLayout.JAVA_LONG,
                        (long) i * MMSGHDR_BYTES + MSG_CONTROLLEN,
                        PacketInfo.SIZE);
            }
        }
        received = 0;
        int flags = wait ? Libc.MSG_WAITFORONE : Libc.MSG_DONTWAIT;
        while (true) {
            int count;
            descriptorLock.readLock().lock();
            try {
                requireOpen();
                count = Libc.receive(callState, socket.descriptor(), incoming, BATCH_SIZE, flags);
            } finally {
                descriptorLock.readLock().unlock();
            }
            requireOpen(); // Closing the socket also wakes a blocked call.
            if (count >= 0) {
                received = count;
                return count;
            }
            int error = Libc.errno(callState);
            if (error == Libc.EAGAIN && !wait) {
                return 0;
            }
            if (error != Libc.EINTR) {
                throw new SocketException(Libc.strerror(error));
            }
        }
    }

    private void requireOpen() throws ClosedChannelException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
    }

    @Override
    public int read(int index, byte[] destination) {
        int length = incoming.get(ValueLayout.JAVA_INT, (long) index * MMSGHDR_BYTES + MSG_LEN);
        MemorySegment.copy(
                packets,
                ValueLayout.JAVA_BYTE,
                (long) index * PACKET_STRIDE,
                destination,
                0,
                length);
        return length;
    }

    @Override
    public InetSocketAddress sender(int index) {
        return SockaddrCodec.read(peerAddresses, (long) index * SockaddrCodec.SIZE);
    }

    @Override
    public InetAddress localAddress(int index) {
        return hasPacketInfo(index)
                ? PacketInfo.read(packetInfos, (long) index * PacketInfo.SIZE, socket.family())
                : socket.address().getAddress();
    }

    private boolean hasPacketInfo(int index) {
        return socket.packetInfoEnabled()
                && incoming.get(
                                ValueLayout.JAVA_LONG,
                                (long) index * MMSGHDR_BYTES + MSG_CONTROLLEN)
                        > 0;
    }

    @Override
    public void reply(int index, byte[] bytes, int length) throws IOException {
        if (length > MAX_PACKET_BYTES) {
            try {
                send(bytes, length, localAddress(index), sender(index));
            } catch (SocketException e) {
                log.debug("event=dns-udp-unsent client={} detail={}", sender(index), e.toString());
            }
            return;
        }
        long offset = (long) index * PACKET_STRIDE;
        MemorySegment.copy(bytes, 0, packets, ValueLayout.JAVA_BYTE, offset, length);
        setName(
                outgoing,
                queued,
                peerAddresses.address() + (long) index * SockaddrCodec.SIZE,
                incoming.get(ValueLayout.JAVA_INT, (long) index * MMSGHDR_BYTES + MSG_NAMELEN));
        setPacket(outgoing, queued, outgoingVectors, packets.address() + offset, length);
        if (socket.packetInfoEnabled()) {
            long info = (long) index * PacketInfo.SIZE;
            int infoLength =
                    hasPacketInfo(index)
                            ? PacketInfo.prepareForReply(packetInfos, info, socket.family())
                            : 0;
            setControl(outgoing, queued, packetInfos.address() + info, infoLength);
        }
        queued++;
    }

    @Override
    public void flush() throws IOException {
        int count = queued;
        queued = 0;
        for (int sent = 0; sent < count; ) {
            MemorySegment unsent = outgoing.asSlice((long) sent * MMSGHDR_BYTES);
            int result = send(callState, unsent, count - sent);
            if (result < 0 && Libc.errno(callState) == Libc.EMSGSIZE) {
                result = sendFragmented(callState, unsent);
            }
            if (result < 0 && Libc.errno(callState) != Libc.EINTR) {
                log.debug("event=dns-udp-unsent detail={}", Libc.strerror(Libc.errno(callState)));
                sent++;
            }
            sent += Math.max(0, result);
        }
    }

    @Override
    public void send(byte[] bytes, int length, InetAddress from, InetSocketAddress to)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            // One malloc instead of six.
            var block =
                    SegmentAllocator.slicingAllocator(
                            arena.allocate(SEND_STRUCT_BYTES + length, Long.BYTES));
            MemorySegment name = block.allocate(SockaddrCodec.SIZE, Long.BYTES);
            MemorySegment packet = block.allocate(length);
            MemorySegment.copy(bytes, 0, packet, ValueLayout.JAVA_BYTE, 0, length);
            MemorySegment header = block.allocate(MMSGHDR_BYTES, Long.BYTES);
            MemorySegment vector = block.allocate(IOVEC_BYTES, Long.BYTES);
            setName(header, 0, name.address(), SockaddrCodec.write(name, to, socket.family()));
            setPacket(header, 0, vector, packet.address(), length);
            if (socket.packetInfoEnabled() && !from.isAnyLocalAddress()) {
                MemorySegment info = block.allocate(PacketInfo.SIZE, Long.BYTES);
                setControl(
                        header, 0, info.address(), PacketInfo.write(info, from, socket.family()));
            }
            MemorySegment localState = Libc.newCallState(block);
            int result;
            do {
                result = send(localState, header, 1);
                if (result < 0 && Libc.errno(localState) == Libc.EMSGSIZE) {
                    result = sendFragmented(localState, header);
                }
            } while (result < 0 && Libc.errno(localState) == Libc.EINTR);
            if (result < 0) {
                throw new SocketException(Libc.strerror(Libc.errno(localState)));
            }
        }
    }

    /** Sends the first message with IP fragmentation allowed, because it exceeds the MTU. */
    private synchronized int sendFragmented(MemorySegment state, MemorySegment messages)
            throws IOException {
        requireOpen();
        socket.allowFragmentation(true);
        try {
            return send(state, messages, 1);
        } finally {
            socket.tryDisableFragmentation();
        }
    }

    private int send(MemorySegment state, MemorySegment messages, int count) throws IOException {
        descriptorLock.readLock().lock();
        try {
            requireOpen();
            return Libc.send(state, socket.descriptor(), messages, count);
        } finally {
            descriptorLock.readLock().unlock();
        }
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = Libc.newCallState(arena);
            // Fails with ENOTCONN on a UDP socket, but still wakes a blocked receiver.
            Libc.call(Libc.SHUTDOWN, state, socket.descriptor(), Libc.SHUT_RDWR);
            descriptorLock.writeLock().lock();
            try {
                Libc.call(Libc.CLOSE, state, socket.descriptor());
            } finally {
                descriptorLock.writeLock().unlock();
            }
        }
    }

    private static void setName(MemorySegment headers, int index, long name, int length) {
        long offset = (long) index * MMSGHDR_BYTES;
        headers.set(ValueLayout.JAVA_LONG, offset + MSG_NAME, name);
        headers.set(ValueLayout.JAVA_INT, offset + MSG_NAMELEN, length);
    }

    private static void setControl(MemorySegment headers, int index, long info, int length) {
        long offset = (long) index * MMSGHDR_BYTES;
        headers.set(ValueLayout.JAVA_LONG, offset + MSG_CONTROL, info);
        headers.set(ValueLayout.JAVA_LONG, offset + MSG_CONTROLLEN, length);
    }

    private static void setPacket(
            MemorySegment headers, int index, MemorySegment vectors, long packet, int length) {
        long vector = (long) index * IOVEC_BYTES;
        vectors.set(ValueLayout.JAVA_LONG, vector, packet);
        vectors.set(ValueLayout.JAVA_LONG, vector + Long.BYTES, length);
        long offset = (long) index * MMSGHDR_BYTES;
        headers.set(ValueLayout.JAVA_LONG, offset + MSG_IOV, vectors.address() + vector);
        headers.set(ValueLayout.JAVA_LONG, offset + MSG_IOVLEN, 1);
    }
}

package dev.portolan.dns.socket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketException;

/**
 * The file descriptor and configuration of a bound Linux UDP socket.
 * @param descriptor the file descriptor, which the owner of this record must close
 * @param family {@link SocketName#IPV4}, or {@link SocketName#IPV6} for a dual-stack socket
 * @param address the bound address, with port 0 resolved
 * @param tellsReceivers true if the kernel reports each packet's destination address; needed only on a wildcard address
 */
record BoundSocket(int descriptor, int family, InetSocketAddress address, boolean tellsReceivers) {
    private static final Logger log = LoggerFactory.getLogger(BoundSocket.class);

    static BoundSocket open(InetSocketAddress address) throws IOException {
        boolean isFour =
                address.getAddress().isAnyLocalAddress()
                        ? !hasSix()
                        : address.getAddress() instanceof Inet4Address;
        return open(address, isFour ? SocketName.IPV4 : SocketName.IPV6);
    }

    private static boolean hasSix() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errors = Libc.newErrors(arena);
            int descriptor = socket(errors, SocketName.IPV6);
            return descriptor >= 0 && Libc.call(Libc.CLOSE, errors, descriptor) == 0;
        }
    }

    static BoundSocket open(InetSocketAddress address, int family) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errors = Libc.newErrors(arena);
            int descriptor = socket(errors, family);
            if (descriptor < 0) {
                throw new SocketException(Libc.words(Libc.error(errors)));
            }
            try {
                int port = bind(arena, errors, descriptor, family, address);
                var bound =
                        new BoundSocket(
                                descriptor,
                                family,
                                new InetSocketAddress(address.getAddress(), port),
                                address.getAddress().isAnyLocalAddress()
                                        && askForReceivers(arena, errors, descriptor, family));
                bound.preferWhole();
                return bound;
            } catch (IOException e) {
                Libc.call(Libc.CLOSE, errors, descriptor);
                throw e;
            }
        }
    }

    private static int socket(MemorySegment errors, int family) {
        return Libc.call(Libc.SOCKET, errors, family, Libc.SOCK_DGRAM_CLOEXEC, 0);
    }

    /**
 * Sets the socket options, binds, and returns the bound port.
 */
    private static int bind(
            SegmentAllocator memory,
            MemorySegment errors,
            int descriptor,
            int family,
            InetSocketAddress address)
            throws IOException {
        set(memory, errors, descriptor, Libc.SOL_SOCKET, Libc.SO_RCVBUF, UdpSocket.KERNEL_BUFFER);
        set(memory, errors, descriptor, Libc.SOL_SOCKET, Libc.SO_REUSEPORT, 1);
        if (family == SocketName.IPV6) {
            set(memory, errors, descriptor, Libc.IPPROTO_IPV6, Libc.IPV6_V6ONLY, 0);
        }
        MemorySegment name = memory.allocate(SocketName.SIZE, Long.BYTES);
        int length = SocketName.write(name, address, family);
        if (Libc.call(Libc.BIND, errors, descriptor, name.address(), length) < 0) {
            throw new BindException(Libc.words(Libc.error(errors)));
        }
        MemorySegment size = memory.allocate(ValueLayout.JAVA_INT);
        size.set(ValueLayout.JAVA_INT, 0, SocketName.SIZE);
        if (Libc.call(Libc.GETSOCKNAME, errors, descriptor, name.address(), size.address()) < 0) {
            throw new SocketException(Libc.words(Libc.error(errors)));
        }
        return SocketName.port(name, 0);
    }

    /**
 * Requests the destination address of each packet. Returns false if this is unsupported; the kernel then chooses the source address of responses.
 */
    private static boolean askForReceivers(
            SegmentAllocator memory, MemorySegment errors, int descriptor, int family) {
        boolean isFour = family == SocketName.IPV4;
        int level = isFour ? Libc.IPPROTO_IP : Libc.IPPROTO_IPV6;
        int option = isFour ? Libc.IP_PKTINFO : Libc.IPV6_RECVPKTINFO;
        try {
            set(memory, errors, descriptor, level, option, 1);
            return true;
        } catch (SocketException e) {
            log.warn("event=dns.udp.receivers-untold detail={}", e.toString());
            return false;
        }
    }

    /**
 * Disables fragmentation, and tolerates kernels that lack the option, such as in a sandbox.
 */
    void preferWhole() {
        try {
            allowPieces(false);
        } catch (SocketException e) {
            log.debug("event=dns.udp.pieces detail={}", e.toString());
        }
    }

    /**
 * Sets whether IPv4 packets may be fragmented. Unfragmented packets cannot be mixed with forged fragments (RFC 9715 §3.1), and save the kernel from generating an IP ID.
 */
    void allowPieces(boolean allowed) throws SocketException {
        try (Arena arena = Arena.ofConfined()) {
            set(
                    arena,
                    Libc.newErrors(arena),
                    descriptor,
                    Libc.IPPROTO_IP,
                    Libc.IP_MTU_DISCOVER,
                    allowed ? Libc.IP_PMTUDISC_WANT : Libc.IP_PMTUDISC_PROBE);
        }
    }

    private static void set(
            SegmentAllocator memory,
            MemorySegment errors,
            int descriptor,
            int level,
            int option,
            int value)
            throws SocketException {
        MemorySegment place = memory.allocate(ValueLayout.JAVA_INT);
        place.set(ValueLayout.JAVA_INT, 0, value);
        if (Libc.call(
                        Libc.SETSOCKOPT,
                        errors,
                        descriptor,
                        level,
                        option,
                        place.address(),
                        Integer.BYTES)
                < 0) {
            throw new SocketException(Libc.words(Libc.error(errors)));
        }
    }
}

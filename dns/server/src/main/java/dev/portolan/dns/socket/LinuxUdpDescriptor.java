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
 *
 * @param descriptor the file descriptor, which the owner of this record must close
 * @param family {@link SockaddrCodec#AF_INET}, or {@link SockaddrCodec#AF_INET6} for a dual-stack
 *     socket
 * @param address the bound address, with port 0 resolved
 * @param packetInfoEnabled true if the kernel reports each packet's destination address; needed
 *     only on a wildcard address
 */
record LinuxUdpDescriptor(
        int descriptor, int family, InetSocketAddress address, boolean packetInfoEnabled) {
    private static final Logger log = LoggerFactory.getLogger(LinuxUdpDescriptor.class);

    static LinuxUdpDescriptor open(InetSocketAddress address) throws IOException {
        boolean isIpv4 =
                address.getAddress().isAnyLocalAddress()
                        ? !supportsIpv6()
                        : address.getAddress() instanceof Inet4Address;
        return open(address, isIpv4 ? SockaddrCodec.AF_INET : SockaddrCodec.AF_INET6);
    }

    private static boolean supportsIpv6() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = Libc.newCallState(arena);
            int descriptor = socket(callState, SockaddrCodec.AF_INET6);
            return descriptor >= 0 && Libc.call(Libc.CLOSE, callState, descriptor) == 0;
        }
    }

    static LinuxUdpDescriptor open(InetSocketAddress address, int family) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = Libc.newCallState(arena);
            int descriptor = socket(callState, family);
            if (descriptor < 0) {
                throw new SocketException(Libc.strerror(Libc.errno(callState)));
            }
            try {
                int port = bind(arena, callState, descriptor, family, address);
                var bound =
                        new LinuxUdpDescriptor(
                                descriptor,
                                family,
                                new InetSocketAddress(address.getAddress(), port),
                                address.getAddress().isAnyLocalAddress()
                                        && enablePacketInfo(arena, callState, descriptor, family));
                bound.tryDisableFragmentation();
                return bound;
            } catch (IOException e) {
                Libc.call(Libc.CLOSE, callState, descriptor);
                throw e;
            }
        }
    }

    private static int socket(MemorySegment callState, int family) {
        return Libc.call(Libc.SOCKET, callState, family, Libc.SOCK_DGRAM_CLOEXEC, 0);
    }

    /** Sets the socket options, binds, and returns the bound port. */
    private static int bind(
            SegmentAllocator allocator,
            MemorySegment callState,
            int descriptor,
            int family,
            InetSocketAddress address)
            throws IOException {
        setOption(
                allocator,
                callState,
                descriptor,
                Libc.SOL_SOCKET,
                Libc.SO_RCVBUF,
                UdpSocket.RECEIVE_BUFFER_BYTES);
        setOption(allocator, callState, descriptor, Libc.SOL_SOCKET, Libc.SO_REUSEPORT, 1);
        if (family == SockaddrCodec.AF_INET6) {
            setOption(allocator, callState, descriptor, Libc.IPPROTO_IPV6, Libc.IPV6_V6ONLY, 0);
        }
        MemorySegment sockaddr = allocator.allocate(SockaddrCodec.SIZE, Long.BYTES);
        int length = SockaddrCodec.write(sockaddr, address, family);
        if (Libc.call(Libc.BIND, callState, descriptor, sockaddr.address(), length) < 0) {
            throw new BindException(Libc.strerror(Libc.errno(callState)));
        }
        MemorySegment size = allocator.allocate(ValueLayout.JAVA_INT);
        size.set(ValueLayout.JAVA_INT, 0, SockaddrCodec.SIZE);
        if (Libc.call(Libc.GETSOCKNAME, callState, descriptor, sockaddr.address(), size.address())
                < 0) {
            throw new SocketException(Libc.strerror(Libc.errno(callState)));
        }
        return SockaddrCodec.port(sockaddr, 0);
    }

    /**
     * Requests the destination address of each packet. Returns false if this is unsupported; the
     * kernel then chooses the source address of responses.
     */
    private static boolean enablePacketInfo(
            SegmentAllocator allocator, MemorySegment callState, int descriptor, int family) {
        boolean isIpv4 = family == SockaddrCodec.AF_INET;
        int level = isIpv4 ? Libc.IPPROTO_IP : Libc.IPPROTO_IPV6;
        int option = isIpv4 ? Libc.IP_PKTINFO : Libc.IPV6_RECVPKTINFO;
        try {
            setOption(allocator, callState, descriptor, level, option, 1);
            return true;
        } catch (SocketException e) {
            log.warn("event=dns-udp-receivers-untold detail={}", e.toString());
            return false;
        }
    }

    /** Disables fragmentation, and tolerates kernels that lack the option, such as in a sandbox. */
    void tryDisableFragmentation() {
        try {
            allowFragmentation(false);
        } catch (SocketException e) {
            log.debug("event=dns-udp-pieces detail={}", e.toString());
        }
    }

    /**
     * Sets whether IPv4 packets may be fragmented. Unfragmented packets cannot be mixed with forged
     * fragments (RFC 9715 §3.1), and save the kernel from generating an IP ID.
     */
    void allowFragmentation(boolean allowed) throws SocketException {
        try (Arena arena = Arena.ofConfined()) {
            setOption(
                    arena,
                    Libc.newCallState(arena),
                    descriptor,
                    Libc.IPPROTO_IP,
                    Libc.IP_MTU_DISCOVER,
                    allowed ? Libc.IP_PMTUDISC_WANT : Libc.IP_PMTUDISC_PROBE);
        }
    }

    private static void setOption(
            SegmentAllocator allocator,
            MemorySegment callState,
            int descriptor,
            int level,
            int option,
            int value)
            throws SocketException {
        MemorySegment optionValue = allocator.allocate(ValueLayout.JAVA_INT);
        optionValue.set(ValueLayout.JAVA_INT, 0, value);
        if (Libc.call(
                        Libc.SETSOCKOPT,
                        callState,
                        descriptor,
                        level,
                        option,
                        optionValue.address(),
                        Integer.BYTES)
                < 0) {
            throw new SocketException(Libc.strerror(Libc.errno(callState)));
        }
    }
}

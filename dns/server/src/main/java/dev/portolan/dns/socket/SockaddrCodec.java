package dev.portolan.dns.socket;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;

/**
 * A codec for Linux's {@code sockaddr_in} and {@code sockaddr_in6}. An IPv6 socket represents IPv4
 * peers as IPv4-mapped addresses (RFC 4291 §2.5.5.2).
 */
final class SockaddrCodec {
    /** The buffer size for either structure, in bytes; a multiple of 8. */
    static final int SIZE = 32;

    static final int AF_INET = 2;
    static final int AF_INET6 = 10;

    private static final int LENGTH_4 = 16;
    private static final int LENGTH_6 = 28;
    private static final int PORT_OFFSET = 2;
    private static final int ADDRESS_OFFSET_4 = 4;
    private static final int ADDRESS_OFFSET_6 = 8;
    private static final int SCOPE_OFFSET = 24;
    private static final int BYTES_4 = 4;
    private static final int BYTES_6 = 16;

    private static final ValueLayout.OfShort NETWORK_SHORT =
            ValueLayout.JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);

    private SockaddrCodec() {}

    /**
     * Writes a socket address.
     *
     * @param family the socket's address family
     * @return the length in bytes
     */
    static int write(MemorySegment segment, InetSocketAddress socketAddress, int family) {
        segment.asSlice(0, SIZE).fill((byte) 0);
        segment.set(ValueLayout.JAVA_SHORT, 0, (short) family);
        segment.set(NETWORK_SHORT, PORT_OFFSET, (short) socketAddress.getPort());
        InetAddress address = socketAddress.getAddress();
        if (address.isAnyLocalAddress()) {
            return family == AF_INET ? LENGTH_4 : LENGTH_6;
        }
        writeAddress(
                segment, family == AF_INET ? ADDRESS_OFFSET_4 : ADDRESS_OFFSET_6, address, family);
        if (address instanceof Inet6Address ipv6) {
            segment.set(ValueLayout.JAVA_INT, SCOPE_OFFSET, ipv6.getScopeId());
        }
        return family == AF_INET ? LENGTH_4 : LENGTH_6;
    }

    /**
     * Writes an IP address into zeroed memory.
     *
     * @param family the socket's address family
     */
    static void writeAddress(MemorySegment segment, long offset, InetAddress address, int family) {
        byte[] bytes = address.getAddress();
        long start = family == AF_INET ? offset : offset + BYTES_6 - bytes.length;
        MemorySegment.copy(bytes, 0, segment, ValueLayout.JAVA_BYTE, start, bytes.length);
        if (family == AF_INET6 && address instanceof Inet4Address) {
            segment.set(ValueLayout.JAVA_SHORT, start - Short.BYTES, (short) -1);
        }
    }

    /** Reads a socket address of either family. */
    static InetSocketAddress read(MemorySegment segment, long offset) {
        InetAddress address =
                segment.get(ValueLayout.JAVA_SHORT, offset) == AF_INET
                        ? readAddress(segment, offset + ADDRESS_OFFSET_4, AF_INET, 0)
                        : readAddress(
                                segment,
                                offset + ADDRESS_OFFSET_6,
                                AF_INET6,
                                segment.get(ValueLayout.JAVA_INT, offset + SCOPE_OFFSET));
        return new InetSocketAddress(address, port(segment, offset));
    }

    /**
     * Reads an IP address.
     *
     * @param family the socket's address family
     * @param scopeId the IPv6 scope ID; 0 for none
     */
    static InetAddress readAddress(MemorySegment segment, long offset, int family, int scopeId) {
        byte[] bytes = new byte[family == AF_INET ? BYTES_4 : BYTES_6];
        MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, bytes, 0, bytes.length);
        return address(bytes, scopeId);
    }

    static int port(MemorySegment segment, long offset) {
        return Short.toUnsignedInt(segment.get(NETWORK_SHORT, offset + PORT_OFFSET));
    }

    private static InetAddress address(byte[] bytes, int scope) {
        try {
            return scope == 0
                    ? InetAddress.getByAddress(bytes)
                    : Inet6Address.getByAddress(null, bytes, scope);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(
                    "invalid IP address length: " + bytes.length + " bytes", e);
        }
    }
}

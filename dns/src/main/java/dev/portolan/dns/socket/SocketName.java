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
 * A codec for Linux's {@code sockaddr_in} and {@code sockaddr_in6}. An IPv6 socket represents IPv4 peers as IPv4-mapped addresses (RFC 4291 §2.5.5.2).
 */
final class SocketName {
    /**
 * The buffer size for either structure, in bytes; a multiple of 8.
 */
    static final int SIZE = 32;

    static final int IPV4 = 2;
    static final int IPV6 = 10;

    private static final int LENGTH_4 = 16;
    private static final int LENGTH_6 = 28;
    private static final int PORT = 2;
    private static final int ADDRESS_4 = 4;
    private static final int ADDRESS_6 = 8;
    private static final int SCOPE = 24;
    private static final int BYTES_4 = 4;
    private static final int BYTES_6 = 16;

    private static final ValueLayout.OfShort NETWORK_SHORT =
            ValueLayout.JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);

    private SocketName() {}

    /**
 * Writes a socket address.
 * @param family the socket's address family
 * @return the length in bytes
 */
    static int write(MemorySegment to, InetSocketAddress name, int family) {
        to.asSlice(0, SIZE).fill((byte) 0);
        to.set(ValueLayout.JAVA_SHORT, 0, (short) family);
        to.set(NETWORK_SHORT, PORT, (short) name.getPort());
        InetAddress address = name.getAddress();
        if (address.isAnyLocalAddress()) {
            return family == IPV4 ? LENGTH_4 : LENGTH_6;
        }
        writeAddress(to, family == IPV4 ? ADDRESS_4 : ADDRESS_6, address, family);
        if (address instanceof Inet6Address six) {
            to.set(ValueLayout.JAVA_INT, SCOPE, six.getScopeId());
        }
        return family == IPV4 ? LENGTH_4 : LENGTH_6;
    }

    /**
 * Writes an IP address into zeroed memory.
 * @param family the socket's address family
 */
    static void writeAddress(MemorySegment to, long at, InetAddress address, int family) {
        byte[] bytes = address.getAddress();
        long start = family == IPV4 ? at : at + BYTES_6 - bytes.length;
        MemorySegment.copy(bytes, 0, to, ValueLayout.JAVA_BYTE, start, bytes.length);
        if (family == IPV6 && address instanceof Inet4Address) {
            to.set(ValueLayout.JAVA_SHORT, start - Short.BYTES, (short) -1);
        }
    }

    /**
 * Reads a socket address of either family.
 */
    static InetSocketAddress read(MemorySegment from, long at) {
        InetAddress address =
                from.get(ValueLayout.JAVA_SHORT, at) == IPV4
                        ? readAddress(from, at + ADDRESS_4, IPV4, 0)
                        : readAddress(
                                from,
                                at + ADDRESS_6,
                                IPV6,
                                from.get(ValueLayout.JAVA_INT, at + SCOPE));
        return new InetSocketAddress(address, port(from, at));
    }

    /**
 * Reads an IP address.
 * @param family the socket's address family
 * @param link the IPv6 scope ID; 0 for none
 */
    static InetAddress readAddress(MemorySegment from, long at, int family, int link) {
        byte[] bytes = new byte[family == IPV4 ? BYTES_4 : BYTES_6];
        MemorySegment.copy(from, ValueLayout.JAVA_BYTE, at, bytes, 0, bytes.length);
        return address(bytes, link);
    }

    static int port(MemorySegment from, long at) {
        return Short.toUnsignedInt(from.get(NETWORK_SHORT, at + PORT));
    }

    private static InetAddress address(byte[] bytes, int scope) {
        try {
            return scope == 0
                    ? InetAddress.getByAddress(bytes)
                    : Inet6Address.getByAddress(null, bytes, scope);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("invalid IP address length: " + bytes.length + " bytes", e);
        }
    }
}

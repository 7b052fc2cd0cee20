package dev.portolan.dns.socket;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;

/**
 * A codec for the Linux control message with a packet's local address: {@code cmsghdr} with {@code
 * in_pktinfo} or {@code in6_pktinfo} (RFC 3542 §6). A response must use that address as its source,
 * or the client discards it.
 */
final class PacketInfo {
    /** The buffer size for one control message, in bytes; a multiple of 8. */
    static final int SIZE = 40;

    private static final int CMSG_LEVEL = 8;
    private static final int CMSG_TYPE = 12;

    /**
     * The offsets for {@code in_pktinfo}: interface index, local address, header destination
     * address.
     */
    private static final int INTERFACE_4 = 16;

    private static final int ADDRESS_4 = 20;
    private static final int LENGTH_4 = 28;

    /** The offsets for {@code in6_pktinfo}: address, interface index. */
    private static final int ADDRESS_6 = 16;

    private static final int INTERFACE_6 = 32;
    private static final int LENGTH_6 = 36;

    private PacketInfo() {}

    /**
     * Adapts a received control message for the response. Clears the interface index so that the
     * routing table picks the interface, except for an IPv6 link-local address.
     *
     * @param offset the offset of the message
     * @param family the socket's address family
     * @return the length without padding; a longer message would make the kernel allocate memory
     */
    static int prepareForReply(MemorySegment info, long offset, int family) {
        if (family == SockaddrCodec.AF_INET) {
            info.set(ValueLayout.JAVA_INT, offset + INTERFACE_4, 0);
            return LENGTH_4;
        }
        if (!isLinkLocal(info, offset)) {
            info.set(ValueLayout.JAVA_INT, offset + INTERFACE_6, 0);
        }
        return LENGTH_6;
    }

    /** Returns true if the address is in fe80::/10. */
    private static boolean isLinkLocal(MemorySegment info, long offset) {
        return info.get(ValueLayout.JAVA_BYTE, offset + ADDRESS_6) == (byte) 0xfe
                && (info.get(ValueLayout.JAVA_BYTE, offset + ADDRESS_6 + 1) & 0xc0) == 0x80;
    }

    /**
     * Returns the local address in a control message.
     *
     * @param family the socket's address family
     */
    static InetAddress read(MemorySegment info, long offset, int family) {
        if (family == SockaddrCodec.AF_INET) {
            return SockaddrCodec.readAddress(info, offset + ADDRESS_4, family, 0);
        }
        int scopeId =
                isLinkLocal(info, offset)
                        ? info.get(ValueLayout.JAVA_INT, offset + INTERFACE_6)
                        : 0;
        return SockaddrCodec.readAddress(info, offset + ADDRESS_6, family, scopeId);
    }

    /**
     * Writes a control message that sets the source address.
     *
     * @param family the socket's address family
     * @return the length in bytes
     */
    static int write(MemorySegment segment, InetAddress address, int family) {
        boolean isIpv4 = family == SockaddrCodec.AF_INET;
        segment.asSlice(0, SIZE).fill((byte) 0);
        segment.set(ValueLayout.JAVA_LONG, 0, isIpv4 ? LENGTH_4 : LENGTH_6);
        segment.set(ValueLayout.JAVA_INT, CMSG_LEVEL, isIpv4 ? Libc.IPPROTO_IP : Libc.IPPROTO_IPV6);
        segment.set(ValueLayout.JAVA_INT, CMSG_TYPE, isIpv4 ? Libc.IP_PKTINFO : Libc.IPV6_PKTINFO);
        SockaddrCodec.writeAddress(segment, isIpv4 ? ADDRESS_4 : ADDRESS_6, address, family);
        if (address instanceof Inet6Address ipv6) {
            segment.set(ValueLayout.JAVA_INT, INTERFACE_6, ipv6.getScopeId());
        }
        return isIpv4 ? LENGTH_4 : LENGTH_6;
    }
}

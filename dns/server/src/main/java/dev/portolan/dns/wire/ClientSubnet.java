package dev.portolan.dns.wire;

import java.util.Arrays;
import java.util.Optional;

/**
 * The EDNS Client Subnet option (RFC 7871), with which a resolver reports its client's network.
 * Immutable.
 *
 * <pre>
 * family (2 bytes) | source prefix (1) | scope prefix (1) | address, truncated to the prefix
 * </pre>
 */
public final class ClientSubnet {
    private static final int IPV4 = 1;
    private static final int IPV6 = 2;
    private static final int ADDRESS_OFFSET = 4;

    private final int family;
    private final int prefixLength;
    private final byte[] address;

    private ClientSubnet(int family, int prefixLength, byte[] address) {
        this.family = family;
        this.prefixLength = prefixLength;
        this.address = address;
    }

    /** Parses the option of a query. Returns empty if it is malformed, which requires FORMERR. */
    public static Optional<ClientSubnet> parse(EdnsOption option) {
        byte[] data = option.bytes();
        if (data.length < ADDRESS_OFFSET || data[3] != 0) {
            return Optional.empty();
        }
        int family = (data[0] & 0xff) << 8 | (data[1] & 0xff);
        int prefixLength = data[2] & 0xff;
        int size = family == IPV4 ? 4 : family == IPV6 ? 16 : 0;
        if (prefixLength > size * 8 || data.length != ADDRESS_OFFSET + (prefixLength + 7) / 8) {
            return Optional.empty();
        }
        byte[] address = new byte[size];
        System.arraycopy(data, ADDRESS_OFFSET, address, 0, data.length - ADDRESS_OFFSET);
        return Optional.of(new ClientSubnet(family, prefixLength, address));
    }

    /** Returns true if the client withholds its network by sending a prefix length of 0. */
    public boolean isOptOut() {
        return prefixLength == 0;
    }

    /** Returns the source prefix length in bits. */
    public int prefixLength() {
        return prefixLength;
    }

    /** Returns a copy of the address, padded with zeros to 4 or 16 bytes. */
    public byte[] address() {
        return address.clone();
    }

    /**
     * Returns the option for the response.
     *
     * @param scopePrefixLength the prefix length for which the answer is valid; 0 for all clients
     */
    public EdnsOption toResponseOption(int scopePrefixLength) {
        byte[] data = new byte[ADDRESS_OFFSET + (prefixLength + 7) / 8];
        data[1] = (byte) family;
        data[2] = (byte) prefixLength;
        data[3] = (byte) scopePrefixLength;
        System.arraycopy(address, 0, data, ADDRESS_OFFSET, data.length - ADDRESS_OFFSET);
        return new EdnsOption(EdnsOption.CLIENT_SUBNET, data);
    }

    @Override
    public String toString() {
        return Arrays.toString(address) + "/" + prefixLength;
    }
}

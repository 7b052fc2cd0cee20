package dev.portolan.discovery.client;

import dev.portolan.model.cluster.ClusterName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An index that maps a client address to a member cluster by longest prefix match. Immutable. */
public final class ClientNetworks {
    public static final ClientNetworks NONE = new ClientNetworks(new HashMap<>());

    /**
     * The result of a lookup.
     *
     * @param prefixLength the prefix length of the matching network, in bits
     */
    public record Match(ClientLocation location, int prefixLength) {}

    /** The networks of one IP version, with their distinct prefix lengths in descending order. */
    private static final class AddressFamilyIndex {
        private final Map<Network, Match> networks;
        private final int[] prefixLengths;

        AddressFamilyIndex(Map<Network, Match> matches, boolean isIpv6) {
            networks = new HashMap<>(matches);
            networks.keySet().removeIf(network -> network.isIpv6() != isIpv6);
            prefixLengths =
                    networks.keySet().stream()
                            .mapToInt(network -> -network.length())
                            .distinct()
                            .sorted()
                            .map(length -> -length)
                            .toArray();
        }

        Optional<Match> locate(byte[] address) {
            for (int length : prefixLengths) {
                Match match = networks.get(Network.of(address, length));
                if (match != null) {
                    return Optional.of(match);
                }
            }
            return Optional.empty();
        }
    }

    /**
     * A masked address used as a hash key; IPv4 uses only {@code high}. Created for every query.
     */
    private record Network(boolean isIpv6, int length, long high, long low) {
        static Network of(byte[] address, int length) {
            boolean isIpv6 = address.length > Integer.BYTES;
            long high = readLong(address, 0) & prefixMask(length);
            long low = isIpv6 ? readLong(address, Long.BYTES) & prefixMask(length - Long.SIZE) : 0;
            return new Network(isIpv6, length, high, low);
        }

        /** Hand-written because the JIT compiles it sooner than a record's generated method. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Network network
                    && network.high == high
                    && network.low == low
                    && network.length == length
                    && network.isIpv6 == isIpv6;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(high) * 31 + Long.hashCode(low) + length;
        }

        private static long readLong(byte[] address, int offset) {
            long bits = 0;
            for (int i = offset; i < offset + Long.BYTES; i++) {
                bits = bits << 8 | (i < address.length ? address[i] & 0xff : 0);
            }
            return bits;
        }

        private static long prefixMask(int count) {
            return count <= 0 ? 0 : count >= Long.SIZE ? -1 : -1L << (Long.SIZE - count);
        }
    }

    private final AddressFamilyIndex ipv4;
    private final AddressFamilyIndex ipv6;

    private ClientNetworks(Map<Network, Match> matches) {
        this.ipv4 = new AddressFamilyIndex(matches, false);
        this.ipv6 = new AddressFamilyIndex(matches, true);
    }

    /**
     * Indexes the {@code spec.networks} of each MemberCluster. If members list the same network,
     * the first by name wins. Skips invalid CIDRs, which admission rejects.
     */
    public static ClientNetworks of(Map<ClusterName, List<String>> networks) {
        Map<Network, Match> matches = new HashMap<>();
        new TreeMap<>(networks)
                .forEach((member, cidrs) -> {
                    for (String text : cidrs) {
                        parse(text)
                                .ifPresent(cidr ->
                                        matches.putIfAbsent(
                                                Network.of(cidr.addressCopy(), cidr.prefixLength()),
                                                new Match(
                                                        new ClientLocation.InMember(member),
                                                        cidr.prefixLength())));
                    }
                });
        return new ClientNetworks(matches);
    }

    /** Returns the most specific network that contains the 4- or 16-byte address. */
    public Optional<Match> locate(byte[] address) {
        return (address.length > Integer.BYTES ? ipv6 : ipv4).locate(address);
    }

    private static Optional<Cidr> parse(String text) {
        try {
            return Optional.of(Cidr.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}

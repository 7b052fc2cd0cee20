package dev.portolan.discovery;

import dev.portolan.model.cluster.ClusterName;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An index that maps a client address to a member cluster by longest prefix match. Immutable.
 */
public final class ClientNetworks {
    public static final ClientNetworks NONE = new ClientNetworks(new HashMap<>());

    /**
 * The result of a lookup.
 * @param prefix the prefix length of the matching network, in bits
 */
    public record Found(ClientLocation location, int prefix) {}

    /**
 * The networks of one IP version, with their distinct prefix lengths in descending order.
 */
    private static final class Family {
        private final Map<Network, Found> networks;
        private final int[] lengths;

        Family(Map<Network, Found> all, boolean isLong) {
            networks = new HashMap<>(all);
            networks.keySet().removeIf(network -> network.isLong() != isLong);
            lengths =
                    networks.keySet().stream()
                            .mapToInt(network -> -network.length())
                            .distinct()
                            .sorted()
                            .map(length -> -length)
                            .toArray();
        }

        Optional<Found> locate(byte[] address) {
            for (int length : lengths) {
                Found found = networks.get(Network.of(address, length));
                if (found != null) {
                    return Optional.of(found);
                }
            }
            return Optional.empty();
        }
    }

    /**
 * A masked address used as a hash key; IPv4 uses only {@code high}. Created for every query.
 */
    private record Network(boolean isLong, int length, long high, long low) {
        static Network of(byte[] address, int length) {
            boolean isLong = address.length > Integer.BYTES;
            long high = bits(address, 0) & firstBits(length);
            long low = isLong ? bits(address, Long.BYTES) & firstBits(length - Long.SIZE) : 0;
            return new Network(isLong, length, high, low);
        }

        /**
 * Hand-written because the JIT compiles it sooner than a record's generated method.
 */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Network network
                    && network.high == high
                    && network.low == low
                    && network.length == length
                    && network.isLong == isLong;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(high) * 31 + Long.hashCode(low) + length;
        }

        private static long bits(byte[] address, int from) {
            long bits = 0;
            for (int i = from; i < from + Long.BYTES; i++) {
                bits = bits << 8 | (i < address.length ? address[i] & 0xff : 0);
            }
            return bits;
        }

        private static long firstBits(int count) {
            return count <= 0 ? 0 : count >= Long.SIZE ? -1 : -1L << (Long.SIZE - count);
        }
    }

    private final Family four;
    private final Family six;

    private ClientNetworks(Map<Network, Found> all) {
        this.four = new Family(all, false);
        this.six = new Family(all, true);
    }

    /**
 * Indexes the {@code spec.networks} of each MemberCluster. If members list the same network, the first by name wins. Skips invalid CIDRs, which admission rejects.
 */
    public static ClientNetworks of(Map<ClusterName, List<String>> networks) {
        Map<Network, Found> all = new HashMap<>();
        new TreeMap<>(networks)
                .forEach((member, texts) -> {
                    for (String text : texts) {
                        parse(text)
                                .ifPresent(cidr ->
                                        all.putIfAbsent(
                                                Network.of(cidr.addressCopy(), cidr.length()),
                                                new Found(
                                                        new ClientLocation.InMember(member),
                                                        cidr.length())));
                    }
                });
        return new ClientNetworks(all);
    }

    /**
 * Returns the most specific network that contains the 4- or 16-byte address.
 */
    public Optional<Found> locate(byte[] address) {
        return (address.length > Integer.BYTES ? six : four).locate(address);
    }

    private static Optional<Cidr> parse(String text) {
        try {
            return Optional.of(Cidr.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}

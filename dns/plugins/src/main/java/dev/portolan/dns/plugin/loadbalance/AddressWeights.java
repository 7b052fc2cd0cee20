package dev.portolan.dns.plugin.loadbalance;

import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The weight file of {@code loadbalance weighted}. A weight from 1 to 255 sets the relative chance
 * that an address comes first. Immutable.
 */
final class AddressWeights {
    static final AddressWeights EQUAL = new AddressWeights(Map.of());

    private static final int DEFAULT_WEIGHT = 1;
    private static final int MAX_WEIGHT = 255;

    private final Map<DomainName, Map<ByteBuffer, Integer>> byName;

    private AddressWeights(Map<DomainName, Map<ByteBuffer, Integer>> byName) {
        this.byName = byName;
    }

    /**
     * Parses a file in which each line with a domain name is followed by {@code ADDRESS WEIGHT}
     * lines.
     *
     * @throws IllegalArgumentException if a line is invalid
     */
    static AddressWeights parse(List<String> lines) {
        Map<DomainName, Map<ByteBuffer, Integer>> byName = new HashMap<>();
        Map<ByteBuffer, Integer> current = null;
        for (String raw : lines) {
            String line = raw.strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.split("\\s+");
            Optional<byte[]> address = IpLiteral.parse(words[0]);
            if (words.length == 1 && address.isEmpty()) {
                current = byName.computeIfAbsent(DomainName.parse(line), name -> new HashMap<>());
            } else if (words.length == 2 && address.isPresent() && current != null) {
                current.put(ByteBuffer.wrap(address.get()), parseWeight(words[1]));
            } else {
                throw new IllegalArgumentException(
                        "invalid line \""
                                + line
                                + "\": expected a domain name, or ADDRESS WEIGHT after one");
            }
        }
        return new AddressWeights(byName);
    }

    private static int parseWeight(String text) {
        if (text.matches("[0-9]{1,3}")) {
            int weight = Integer.parseInt(text);
            if (weight > 0 && weight <= MAX_WEIGHT) {
                return weight;
            }
        }
        throw new IllegalArgumentException(
                "invalid weight \"" + text + "\": expected 1 to " + MAX_WEIGHT);
    }

    int weightOf(ResourceRecord address) {
        return byName.getOrDefault(address.owner(), Map.of())
                .getOrDefault(ByteBuffer.wrap(address.dataCopy()), DEFAULT_WEIGHT);
    }

    int sum(List<ResourceRecord> addresses) {
        return addresses.stream().mapToInt(this::weightOf).sum();
    }

    /**
     * Returns the index of the address that a random value selects.
     *
     * @param randomValue a value from 0 to {@link #sum}, exclusive; the lowest values select the
     *     heaviest address
     */
    int choose(List<ResourceRecord> addresses, int randomValue) {
        List<Integer> heaviestFirst =
                IntStream.range(0, addresses.size())
                        .boxed()
                        .sorted(Comparator.comparingInt(index -> -weightOf(addresses.get(index))))
                        .toList();
        int cumulative = 0;
        for (int index : heaviestFirst) {
            cumulative += weightOf(addresses.get(index));
            if (randomValue < cumulative) {
                return index;
            }
        }
        throw new IllegalArgumentException(
                randomValue + " is not below the sum of weights " + cumulative);
    }
}

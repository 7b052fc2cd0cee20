package dev.portolan.dns.plugin.hosts;

import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed {@code ADDRESS NAME...} lines of a hosts file. A wildcard such as {@code *.example.org} matches exactly one label, and exact entries take precedence. Immutable.
 */
final class HostsTable {
    static final HostsTable EMPTY = new HostsTable();

    private static final String WILDCARD = "*";

    private final Map<DomainName, List<byte[]>> ipv4 = new HashMap<>();
    private final Map<DomainName, List<byte[]>> ipv6 = new HashMap<>();
    private final Map<DomainName, List<DomainName>> names = new HashMap<>();
    private boolean hasWildcards;

    private HostsTable() {}

    /**
 * Parses hosts lines. Skips lines that do not start with an IP address, as resolvers do, and names that are invalid or outside the zones.
 * @param reverse whether to create PTR entries
 */
    static HostsTable of(List<String> lines, List<DomainName> zones, boolean reverse) {
        var table = new HostsTable();
        for (String line : lines) {
            int comment = line.indexOf('#');
            String[] words =
                    (comment < 0 ? line : line.substring(0, comment)).strip().split("\\s+");
            Optional<byte[]> address = IpLiteral.parse(withoutScope(words[0]));
            for (int i = 1; i < words.length && address.isPresent(); i++) {
                Optional<DomainName> name = name(words[i]);
                if (name.isPresent() && zones.stream().anyMatch(name.get()::isWithin)) {
                    table.add(name.get(), address.get(), reverse);
                }
            }
        }
        return table;
    }

    private static Optional<DomainName> name(String word) {
        try {
            return Optional.of(DomainName.parse(word));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private void add(DomainName name, byte[] address, boolean reverse) {
        (address.length == 4 ? ipv4 : ipv6)
                .computeIfAbsent(name, key -> new ArrayList<>())
                .add(address);
        if (name.beginsWith(WILDCARD)) {
            hasWildcards = true;
        } else if (reverse) {
            names.computeIfAbsent(ReverseZones.nameOf(address), key -> new ArrayList<>()).add(name);
        }
    }

    List<byte[]> ipv4(DomainName name) {
        return find(ipv4, name);
    }

    List<byte[]> ipv6(DomainName name) {
        return find(ipv6, name);
    }

    /**
 * Returns the host names for a name in {@code in-addr.arpa} or {@code ip6.arpa}.
 */
    List<DomainName> namesOf(DomainName reverse) {
        return names.getOrDefault(reverse, List.of());
    }

    /**
 * Returns the total number of A, AAAA and PTR records.
 */
    int size() {
        return size(ipv4) + size(ipv6) + size(names);
    }

    private List<byte[]> find(Map<DomainName, List<byte[]>> addresses, DomainName name) {
        List<byte[]> found = addresses.get(name);
        if (found == null && hasWildcards && !name.isRoot()) {
            found = addresses.get(DomainName.below(name.parent(), WILDCARD));
        }
        return found == null ? List.of() : found;
    }

    private static <T> int size(Map<DomainName, List<T>> records) {
        return records.values().stream().mapToInt(List::size).sum();
    }

    private static String withoutScope(String address) {
        int scope = address.indexOf('%');
        return scope < 0 ? address : address.substring(0, scope);
    }
}

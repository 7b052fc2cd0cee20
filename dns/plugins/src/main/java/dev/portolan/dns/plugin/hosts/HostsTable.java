package dev.portolan.dns.plugin.hosts;

import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed {@code ADDRESS NAME...} lines of a hosts file. A wildcard such as {@code
 * *.example.org} matches exactly one label, and exact entries take precedence. Immutable.
 */
final class HostsTable {
    static final HostsTable EMPTY = new HostsTable();

    private static final String WILDCARD = "*";

    private final Map<DomainName, List<byte[]>> ipv4 = new HashMap<>();
    private final Map<DomainName, List<byte[]>> ipv6 = new HashMap<>();
    private final Map<DomainName, List<DomainName>> ptrTargets = new HashMap<>();
    private boolean hasWildcards;

    private HostsTable() {}

    /**
     * Parses hosts lines. Skips lines that do not start with an IP address, as resolvers do, and
     * names that are invalid or outside the zones.
     *
     * @param generatePtr whether to create PTR entries
     */
    static HostsTable parse(List<String> lines, List<DomainName> zones, boolean generatePtr) {
        var table = new HostsTable();
        for (String line : lines) {
            int comment = line.indexOf('#');
            String[] fields =
                    (comment < 0 ? line : line.substring(0, comment)).strip().split("\\s+");
            Optional<byte[]> address = IpLiteral.parse(withoutScope(fields[0]));
            for (int i = 1; i < fields.length && address.isPresent(); i++) {
                Optional<DomainName> name = DomainName.tryParse(fields[i].toLowerCase(Locale.ROOT));
                if (name.isPresent() && zones.stream().anyMatch(name.get()::isWithin)) {
                    table.add(name.get(), address.get(), generatePtr);
                }
            }
        }
        return table;
    }

    private void add(DomainName name, byte[] address, boolean generatePtr) {
        (address.length == 4 ? ipv4 : ipv6)
                .computeIfAbsent(name, key -> new ArrayList<>())
                .add(address);
        if (name.hasFirstLabel(WILDCARD)) {
            hasWildcards = true;
        } else if (generatePtr) {
            ptrTargets
                    .computeIfAbsent(ReverseZones.nameOf(address), key -> new ArrayList<>())
                    .add(name);
        }
    }

    List<byte[]> ipv4(DomainName name) {
        return find(ipv4, name);
    }

    List<byte[]> ipv6(DomainName name) {
        return find(ipv6, name);
    }

    /** Returns the host names for a name in {@code in-addr.arpa} or {@code ip6.arpa}. */
    List<DomainName> ptrTargets(DomainName reverseName) {
        return ptrTargets.getOrDefault(reverseName, List.of());
    }

    /** Returns the total number of A, AAAA and PTR records. */
    int size() {
        return size(ipv4) + size(ipv6) + size(ptrTargets);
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

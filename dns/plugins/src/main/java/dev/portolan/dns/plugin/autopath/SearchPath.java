package dev.portolan.dns.plugin.autopath;

import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A source of the search domains that a client's resolver appends to short names. */
@FunctionalInterface
interface SearchPath {
    /** Returns the client's search domains in order, or an empty list if they are unknown. */
    List<DomainName> domainsFor(Request request);

    /**
     * Reads the search domains from a {@code resolv.conf} file. The last {@code search} or {@code
     * domain} line wins.
     *
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if an entry is not a valid domain name
     */
    static List<DomainName> read(Path file) throws IOException {
        List<DomainName> search = List.of();
        for (String line : Files.readAllLines(file)) {
            List<String> words = Arrays.asList(line.strip().split("\\s+"));
            if (words.getFirst().equals("search") || words.getFirst().equals("domain")) {
                search = words.stream().skip(1).map(DomainName::parse).toList();
            }
        }
        return search;
    }

    /** Appends the root domain, so that the last attempt uses the name without a suffix. */
    static List<DomainName> withRoot(List<DomainName> path) {
        List<DomainName> all = new ArrayList<>(path);
        all.add(DomainName.ROOT);
        return List.copyOf(all);
    }
}

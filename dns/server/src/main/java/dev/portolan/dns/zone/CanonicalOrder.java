package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;

import java.util.List;

/** The canonical DNSSEC ordering of names (RFC 4034 §6.1). */
final class CanonicalOrder {
    private CanonicalOrder() {}

    /**
     * Returns a string that sorts in canonical order: the labels from right to left, each
     * terminated by a zero. The bytes 0 and 1 are escaped so that they sort after the terminator.
     */
    static String sortKey(DomainName name) {
        var key = new StringBuilder(name.length());
        List<String> labels = name.labelsBelow(DomainName.ROOT);
        for (String label : labels.reversed()) {
            key.append(label.replace("\1", "\1\2").replace("\0", "\1\1")).append('\0');
        }
        return key.toString();
    }
}

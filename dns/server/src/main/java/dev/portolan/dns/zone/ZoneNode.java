package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A name in a zone and its RRsets. An empty non-terminal has none (RFC 4592 §2.2.2). Immutable
 * after {@link ZoneBuilder} has linked it.
 */
final class ZoneNode {
    private final DomainName name;
    private final RecordSet[] recordSets;
    private @Nullable ZoneNode zoneCut;
    private @Nullable ZoneNode zoneCutBelow;
    private @Nullable ZoneNode wildcard;

    ZoneNode(DomainName name, List<RecordSet> recordSets) {
        this.name = name;
        this.recordSets = recordSets.toArray(RecordSet[]::new);
    }

    /** Links this node to its parent, which must already be linked. */
    void link(ZoneNode parent, boolean isWildcard) {
        zoneCut = parent.zoneCutBelow != null ? parent.zoneCutBelow : isDelegation() ? this : null;
        zoneCutBelow =
                zoneCut != null ? zoneCut : recordSet(RecordType.DNAME) != null ? this : null;
        if (isWildcard) {
            parent.wildcard = this;
        }
    }

    /** Links this node as the zone apex, whose NS records are not a delegation. */
    void linkAsApex() {
        zoneCutBelow = recordSet(RecordType.DNAME) != null ? this : null;
    }

    DomainName name() {
        return name;
    }

    boolean isEmpty() {
        return recordSets.length == 0;
    }

    /** Returns an arbitrary RRset, or null if there is none. */
    @Nullable RecordSet anyRecordSet() {
        return recordSets.length == 0 ? null : recordSets[0];
    }

    /**
     * Returns the RRset of a type, or null. A name has few types, so a linear search is faster than
     * a map.
     */
    @Nullable RecordSet recordSet(int type) {
        for (RecordSet set : recordSets) {
            if (set.type() == type) {
                return set;
            }
        }
        return null;
    }

    boolean isDelegation() {
        return recordSet(RecordType.NS) != null;
    }

    /**
     * Returns the topmost node that redirects this name: a delegation at or above it, or a DNAME
     * above it. Returns null if there is none.
     */
    @Nullable ZoneNode zoneCut() {
        return zoneCut;
    }

    /** Like {@link #zoneCut()}, but for the names below this node. */
    @Nullable ZoneNode zoneCutBelow() {
        return zoneCutBelow;
    }

    /** Returns the child node {@code *}, or null. */
    @Nullable ZoneNode wildcard() {
        return wildcard;
    }
}

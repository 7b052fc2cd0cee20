package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A name in a zone and its RRsets. An empty non-terminal has none (RFC 4592 §2.2.2). Immutable after {@link ZoneBuilder} has linked it.
 */
final class ZoneNode {
    private final DomainName name;
    private final RecordSet[] sets;
    private @Nullable ZoneNode cut;
    private @Nullable ZoneNode cutBelow;
    private @Nullable ZoneNode wildcard;

    ZoneNode(DomainName name, List<RecordSet> sets) {
        this.name = name;
        this.sets = sets.toArray(RecordSet[]::new);
    }

    /**
 * Links this node to its parent, which must already be linked.
 */
    void link(ZoneNode parent, boolean isWildcard) {
        cut = parent.cutBelow != null ? parent.cutBelow : isDelegation() ? this : null;
        cutBelow = cut != null ? cut : set(RecordType.DNAME) != null ? this : null;
        if (isWildcard) {
            parent.wildcard = this;
        }
    }

    /**
 * Links this node as the zone apex, whose NS records are not a delegation.
 */
    void linkAsApex() {
        cutBelow = set(RecordType.DNAME) != null ? this : null;
    }

    DomainName name() {
        return name;
    }

    boolean isEmpty() {
        return sets.length == 0;
    }

    /**
 * Returns an arbitrary RRset, or null if there is none.
 */
    @Nullable RecordSet first() {
        return sets.length == 0 ? null : sets[0];
    }

    /**
 * Returns the RRset of a type, or null. A name has few types, so a linear search is faster than a map.
 */
    @Nullable RecordSet set(int type) {
        for (RecordSet set : sets) {
            if (set.type() == type) {
                return set;
            }
        }
        return null;
    }

    boolean isDelegation() {
        return set(RecordType.NS) != null;
    }

    /**
 * Returns the topmost node that redirects this name: a delegation at or above it, or a DNAME above it. Returns null if there is none.
 */
    @Nullable ZoneNode cut() {
        return cut;
    }

    /**
 * Like {@link #cut()}, but for the names below this node.
 */
    @Nullable ZoneNode cutBelow() {
        return cutBelow;
    }

    /**
 * Returns the child node {@code *}, or null.
 */
    @Nullable ZoneNode wildcard() {
        return wildcard;
    }
}

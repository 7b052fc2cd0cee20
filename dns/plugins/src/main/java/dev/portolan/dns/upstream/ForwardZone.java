package dev.portolan.dns.upstream;

import dev.portolan.dns.wire.DomainName;

import java.util.List;

/**
 * The set of names that are forwarded to upstreams.
 *
 * @param from the forwarded zone
 * @param except the subzones that are not forwarded
 */
public record ForwardZone(DomainName from, List<DomainName> except) {
    public ForwardZone {
        except = List.copyOf(except);
    }

    public boolean contains(DomainName name) {
        return name.isWithin(from) && !name.isWithinAny(except);
    }
}

package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;

import java.util.List;
import java.util.Optional;

/** The name substitution of DNAME records (RFC 6672 §2.2). */
final class DnameSubstitution {
    private DnameSubstitution() {}

    /**
     * Replaces the suffix {@code owner} with {@code target}. Returns empty if the name is not
     * strictly below the owner, or the result is too long.
     */
    static Optional<DomainName> apply(DomainName name, DomainName owner, DomainName target) {
        if (!name.isWithin(owner) || name.equals(owner)) {
            return Optional.empty();
        }
        List<String> labels = name.labelsBelow(owner);
        try {
            return Optional.of(DomainName.below(target, labels.toArray(String[]::new)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}

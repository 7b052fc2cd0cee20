package dev.portolan.dns.server;

import dev.portolan.dns.wire.DomainName;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A detector for zones that a Corefile serves twice: on the same address, or on both the wildcard address and a specific one. Not thread-safe.
 */
final class Claims {
    private final Set<Claim> claims = new HashSet<>();

    /**
 * The first binding of each zone, scheme and port, keyed by its wildcard form.
 */
    private final Map<Claim, Claim> anywhere = new HashMap<>();

    /**
 * A zone on a listen address.
 * @param at the address; an empty host is the wildcard
 */
    record Claim(DomainName zone, ListenAddress at) {
        private Claim atAnyHost() {
            return new Claim(zone, new ListenAddress(at.scheme(), "", at.port()));
        }

        /**
 * Formats the binding like CoreDNS: {@code dns://example.org.:53 on 127.0.0.1}.
 */
        @Override
        public String toString() {
            return at.scheme().prefix()
                    + zone
                    + ":"
                    + at.port()
                    + (at.host().isEmpty() ? "" : " on " + at.host());
        }
    }

    /**
 * Adds a binding and returns empty, or returns CoreDNS's error message if it conflicts with an earlier one.
 */
    Optional<String> take(Claim claim) {
        Optional<String> conflict = conflict(claim);
        if (conflict.isEmpty()) {
            claims.add(claim);
            anywhere.putIfAbsent(claim.atAnyHost(), claim);
        }
        return conflict;
    }

    private Optional<String> conflict(Claim claim) {
        if (claims.contains(claim)) {
            return Optional.of("it is already defined");
        }
        Claim everywhere = claim.atAnyHost();
        Optional<Claim> other =
                claim.equals(everywhere)
                        ? Optional.ofNullable(anywhere.get(everywhere))
                        : Optional.of(everywhere).filter(claims::contains);
        return other.map(taken -> "zone overlap listener capacity with " + taken);
    }
}

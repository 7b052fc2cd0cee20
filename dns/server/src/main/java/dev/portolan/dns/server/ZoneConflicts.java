package dev.portolan.dns.server;

import dev.portolan.dns.wire.DomainName;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A detector for zones that a Corefile serves twice: on the same address, or on both the wildcard
 * address and a specific one. Not thread-safe.
 */
final class ZoneConflicts {
    private final Set<ZoneBinding> bindings = new HashSet<>();

    /** The first binding of each zone, scheme and port, keyed by its wildcard form. */
    private final Map<ZoneBinding, ZoneBinding> firstByPort = new HashMap<>();

    /**
     * A zone on a listen address.
     *
     * @param address the address; an empty host is the wildcard
     */
    record ZoneBinding(DomainName zone, ListenAddress address) {
        private ZoneBinding withWildcardHost() {
            return new ZoneBinding(zone, new ListenAddress(address.scheme(), "", address.port()));
        }

        /** Formats the binding like CoreDNS: {@code dns://example.org.:53 on 127.0.0.1}. */
        @Override
        public String toString() {
            return address.scheme().prefix()
                    + zone
                    + ":"
                    + address.port()
                    + (address.host().isEmpty() ? "" : " on " + address.host());
        }
    }

    /**
     * Adds a binding and returns empty, or returns CoreDNS's error message if it conflicts with an
     * earlier one.
     */
    Optional<String> register(ZoneBinding binding) {
        Optional<String> conflict = findConflict(binding);
        if (conflict.isEmpty()) {
            bindings.add(binding);
            firstByPort.putIfAbsent(binding.withWildcardHost(), binding);
        }
        return conflict;
    }

    private Optional<String> findConflict(ZoneBinding binding) {
        if (bindings.contains(binding)) {
            return Optional.of("it is already defined");
        }
        ZoneBinding wildcard = binding.withWildcardHost();
        Optional<ZoneBinding> other =
                binding.equals(wildcard)
                        ? Optional.ofNullable(firstByPort.get(wildcard))
                        : Optional.of(wildcard).filter(bindings::contains);
        return other.map(existing -> "zone overlap listener capacity with " + existing);
    }
}

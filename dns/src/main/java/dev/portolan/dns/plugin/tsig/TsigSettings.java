package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parsed options of a {@code tsig} directive.
 * @param zones the zones whose queries are checked
 * @param keys the secrets by key name
 * @param types the query types that require a signature
 * @param opcodes the opcodes that require a signature
 */
record TsigSettings(
        List<DomainName> zones, Map<DomainName, byte[]> keys, Required types, Required opcodes) {
    TsigSettings {
        zones = List.copyOf(zones);
        keys = Map.copyOf(keys);
    }

    /**
 * A set of query types or opcodes, which may be the set of all values.
 */
    record Required(boolean all, Set<Integer> some) {
        static final Required ALL = new Required(true, Set.of());
        static final Required NONE = new Required(false, Set.of());

        Required {
            some = Set.copyOf(some);
        }

        boolean has(int number) {
            return all || some.contains(number);
        }
    }

    boolean covers(DomainName name) {
        for (DomainName zone : zones) {
            if (name.isWithin(zone)) {
                return true;
            }
        }
        return false;
    }

    boolean mustBeSigned(Query query) {
        return types.has(query.type()) || opcodes.has(query.opcode());
    }
}

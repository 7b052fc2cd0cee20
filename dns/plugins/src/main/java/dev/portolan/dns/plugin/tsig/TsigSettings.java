package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parsed options of a {@code tsig} directive.
 *
 * @param zones the zones whose queries are checked
 * @param keys the secrets by key name
 * @param requiredTypes the query types that require a signature
 * @param requiredOpcodes the opcodes that require a signature
 */
record TsigSettings(
        List<DomainName> zones,
        Map<DomainName, byte[]> keys,
        CodeSet requiredTypes,
        CodeSet requiredOpcodes) {
    TsigSettings {
        zones = List.copyOf(zones);
        keys = Map.copyOf(keys);
    }

    /** A set of query types or opcodes, which may be the set of all values. */
    record CodeSet(boolean all, Set<Integer> codes) {
        static final CodeSet ALL = new CodeSet(true, Set.of());
        static final CodeSet NONE = new CodeSet(false, Set.of());

        CodeSet {
            codes = Set.copyOf(codes);
        }

        boolean contains(int code) {
            return all || codes.contains(code);
        }
    }

    boolean mustBeSigned(Query query) {
        return requiredTypes.contains(query.type()) || requiredOpcodes.contains(query.opcode());
    }
}

package dev.portolan.dns.plugin.acl;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.wire.DomainName;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** One {@code acl} directive: an ordered list of policies for queries in the given zones. */
record AclRule(List<DomainName> zones, List<Policy> policies) {
    AclRule {
        zones = List.copyOf(zones);
        policies = List.copyOf(policies);
    }

    /**
     * The action for a matching query. BLOCK answers REFUSED, FILTER answers NOERROR without
     * records, and DROP sends no response.
     */
    enum Action {
        ALLOW,
        BLOCK,
        FILTER,
        DROP
    }

    /**
     * One line of the directive's block.
     *
     * @param types the query types to match, or empty for all
     * @param networks the client networks to match, or empty for all
     */
    record Policy(Action action, BitSet types, List<Cidr> networks) {
        boolean matches(int type, byte[] client) {
            if (!types.isEmpty() && !types.get(type)) {
                return false;
            }
            if (networks.isEmpty()) {
                return true;
            }
            for (Cidr network : networks) {
                if (network.contains(client)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the rule's most specific zone that contains the name. */
    Optional<DomainName> zoneOf(DomainName name) {
        return name.closestZone(zones);
    }

    /** Returns the action of the first matching policy, if any. */
    Optional<Action> decide(int type, byte[] client) {
        for (Policy policy : policies) {
            if (policy.matches(type, client)) {
                return Optional.of(policy.action());
            }
        }
        return Optional.empty();
    }
}

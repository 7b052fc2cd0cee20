package dev.portolan.replication.agent;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.WriteGate;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Fences pods' writes in a member cluster, so that only one member at a time writes a replicated
 * volume. Routes each write to the gate of its volume group, which decides from local clocks and
 * persisted state, without a network call. Writes to claims outside any group are always permitted.
 */
public final class MemberWriteGate implements WriteGate {
    private record Claim(Namespace namespace, String name) {}

    private final Map<Claim, GroupWriteGate> gates = new ConcurrentHashMap<>();
    private final List<String> suspects = new CopyOnWriteArrayList<>();

    /** Routes all future writes to the ledger's claims through {@code gate}. */
    void register(EpochLedger ledger, GroupWriteGate gate) {
        for (String claim : ledger.claims()) {
            gates.put(new Claim(ledger.namespace(), claim), gate);
        }
    }

    /**
     * Denies writes to the namespace's claims outside any group, because they may belong to a group
     * whose ledger is unreadable.
     */
    void suspect(String namespace) {
        suspects.add(namespace);
    }

    /** Undoes one call of {@link #suspect}. */
    void clearSuspicion(String namespace) {
        suspects.remove(namespace);
    }

    /** Permits all future writes to the ledger's claims. */
    void unregister(EpochLedger ledger) {
        ledger.claims().forEach(claim -> gates.remove(new Claim(ledger.namespace(), claim)));
    }

    @Override
    public Permit tryWrite(Namespace namespace, String claim, EpochWrite write) {
        GroupWriteGate gate = gates.get(new Claim(namespace, claim));
        if (gate != null) {
            return gate.tryWrite(write);
        }
        if (suspects.contains(namespace.name())) {
            return new Denied("the ledger of a volume group in " + namespace + " is unreadable");
        }
        write.run(Epoch.NONE);
        return new Permitted(Epoch.NONE);
    }
}

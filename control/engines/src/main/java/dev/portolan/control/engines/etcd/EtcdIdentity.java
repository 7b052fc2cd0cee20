package dev.portolan.control.engines.etcd;

import dev.portolan.control.store.state.FederationState;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The owner and format of a prefix, stored as JSON when the prefix is first written. Refusals are
 * {@link IllegalStateException}s that say what to do.
 *
 * @param cluster the name of the control cluster
 * @param uid a random ID, by which a running node notices that the prefix was emptied and reused
 */
record EtcdIdentity(int format, String cluster, String uid) {
    static final int FORMAT = 1;

    /** The field that every format will have. */
    private record Format(int format) {}

    static Optional<EtcdIdentity> read(EtcdConnection etcd, EtcdKeys keys) {
        return etcd.getPatiently(keys.identity()).first().map(value -> parse(value, keys));
    }

    /** Returns the identity of the prefix, after writing an empty state if the prefix is unused. */
    static EtcdIdentity readOrCreate(
            EtcdConnection etcd, EtcdKeys keys, String cluster, Instant now) {
        return read(etcd, keys)
                .or(() ->
                        create(etcd, keys, cluster, Optional.empty(), FederationState.empty(), now))
                .or(() -> read(etcd, keys))
                .orElseThrow(() ->
                        EtcdException.unavailable(
                                "the prefix "
                                        + keys.prefix()
                                        + " changed while it was being set up"));
    }

    /**
     * Writes the first state into an unused prefix. The identity comes with the last transaction,
     * so nodes refuse the prefix until the state is complete.
     *
     * @param authority the fingerprint of the CA; if empty, the first node records its own
     * @return empty if the prefix has an identity already
     */
    static Optional<EtcdIdentity> create(
            EtcdConnection etcd,
            EtcdKeys keys,
            String cluster,
            Optional<String> authority,
            FederationState state,
            Instant now) {
        // In this order, the keys of a node that starts at the same time do not count as foreign.
        Optional<String> existingKey = etcd.firstKey(keys.root(), EtcdKeys.endOf(keys.root()));
        if (read(etcd, keys).isPresent()) {
            return Optional.empty();
        }
        if (existingKey.isPresent()) {
            throw foreignKey(existingKey.get(), keys);
        }
        requireNoEnclosingFederation(etcd, keys);
        var identity = new EtcdIdentity(FORMAT, cluster, UUID.randomUUID().toString());
        var first = new EtcdEntry(EntryId.random(0), now, new EtcdEntry.Commands(List.of()));
        var position = new EtcdPosition(first.id(), 1, now, state.term(), Optional.empty(), 0);
        EtcdOrigin origin = EtcdOrigin.measure(etcd, keys);
        return new StoredSnapshot(etcd, keys)
                .stage(position, state, () -> new EtcdTransaction().ifAbsent(keys.identity()))
                .map(last ->
                        new StoredLog(etcd, keys)
                                .add(first, last)
                                .put(keys.origin(), EtcdValue.toJson(origin))
                                .put(keys.identity(), EtcdValue.toJson(identity)))
                .map(last -> authority.map(id -> last.put(keys.authority(), id)).orElse(last))
                .flatMap(etcd::commit)
                .map(_ -> identity);
    }

    void requireCluster(String expected, EtcdKeys keys) {
        if (!cluster.equals(expected)) {
            throw new IllegalStateException(
                    ("the etcd prefix %s belongs to the control cluster \"%s\", not \"%s\": choose"
                                    + " another control.etcd.prefix")
                            .formatted(keys.prefix(), cluster, expected));
        }
    }

    /**
     * Requires that all nodes have the same CA, which tells federations of the same name apart. A
     * restore records the CA; otherwise the first node does.
     */
    static void requireAuthority(EtcdConnection etcd, EtcdKeys keys, String fingerprint) {
        String key = keys.authority();
        if (!etcd.contains(key)) {
            var _ = etcd.commit(new EtcdTransaction().ifAbsent(key).put(key, fingerprint));
        }
        if (!etcd.get(key).first().map(EtcdValue::text).equals(Optional.of(fingerprint))) {
            throw new IllegalStateException(
                    ("the etcd prefix %s belongs to a federation with another CA: give this node"
                         + " that federation's api.pki, or choose another control.etcd.prefix. If"
                         + " you have replaced the CA, run etcdctl del %s")
                            .formatted(keys.prefix(), key));
        }
    }

    private static EtcdIdentity parse(EtcdValue value, EtcdKeys keys) {
        int format;
        try {
            format = value.json(Format.class).format();
        } catch (EtcdException notOurs) {
            throw foreignKey(value.key(), keys);
        }
        if (format != FORMAT) {
            throw new IllegalStateException(
                    "the etcd prefix %s has format %d, but this version reads %d: start the version that wrote it, or a newer one"
                            .formatted(keys.prefix(), format, FORMAT));
        }
        return value.json(EtcdIdentity.class);
    }

    private static void requireNoEnclosingFederation(EtcdConnection etcd, EtcdKeys keys) {
        String prefix = keys.prefix();
        for (int end = prefix.lastIndexOf('/'); end > 0; end = prefix.lastIndexOf('/', end - 1)) {
            EtcdKeys enclosing = new EtcdKeys(prefix.substring(0, end));
            if (isVisible(etcd, enclosing.identity())) {
                throw new IllegalStateException(
                        "the etcd prefix %s lies inside the prefix %s of another federation: choose another control.etcd.prefix"
                                .formatted(prefix, enclosing.prefix()));
            }
        }
    }

    private static boolean isVisible(EtcdConnection etcd, String key) {
        try {
            return etcd.contains(key);
        } catch (EtcdException e) {
            if (e.kind() == EtcdException.Kind.DENIED) {
                return false;
            }
            throw e;
        }
    }

    private static IllegalStateException foreignKey(String key, EtcdKeys keys) {
        return new IllegalStateException(
                ("the etcd prefix %s holds keys of another program or of an unfinished restore,"
                                + " such as %s: choose another control.etcd.prefix, or delete them")
                        .formatted(keys.prefix(), key));
    }
}

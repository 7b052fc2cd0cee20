package dev.portolan.control.engines.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The conditions and writes of one atomic etcd transaction. Not thread-safe. */
final class EtcdTransaction {
    private final List<Cmp> conditions = new ArrayList<>();
    private final List<Op> operations = new ArrayList<>();

    EtcdTransaction ifPresent(String key) {
        conditions.add(new Cmp(bytes(key), Cmp.Op.GREATER, CmpTarget.version(0)));
        return this;
    }

    EtcdTransaction ifAbsent(String key) {
        return ifUnchanged(key, 0);
    }

    /** Requires that the key was last written at {@code modRevision}, or is absent if that is 0. */
    EtcdTransaction ifUnchanged(String key, long modRevision) {
        conditions.add(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(modRevision)));
        return this;
    }

    EtcdTransaction ifValueBelow(String key, String bound) {
        conditions.add(new Cmp(bytes(key), Cmp.Op.LESS, CmpTarget.value(bytes(bound))));
        return this;
    }

    EtcdTransaction put(String key, byte[] value) {
        operations.add(Op.put(bytes(key), ByteSequence.from(value), PutOption.DEFAULT));
        return this;
    }

    EtcdTransaction put(String key, String value) {
        return put(key, value.getBytes(UTF_8));
    }

    /** Writes a key that etcd deletes when the lease expires. */
    EtcdTransaction put(String key, String value, long lease) {
        operations.add(
                Op.put(bytes(key), bytes(value), PutOption.builder().withLeaseId(lease).build()));
        return this;
    }

    /** Deletes the keys from {@code from} up to but excluding {@code to}. */
    EtcdTransaction delete(String from, String to) {
        operations.add(Op.delete(bytes(from), DeleteOption.builder().withRange(bytes(to)).build()));
        return this;
    }

    /** Reads a key after the writes so far. */
    EtcdTransaction get(String key) {
        operations.add(Op.get(bytes(key), GetOption.DEFAULT));
        return this;
    }

    CompletableFuture<TxnResponse> sendTo(KV client) {
        return client.txn()
                .If(conditions.toArray(Cmp[]::new))
                .Then(operations.toArray(Op[]::new))
                .commit();
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}

package dev.portolan.model.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.Arrays;

/**
 * A document backed by serialized JSON, used for stored objects. A tree takes several times the
 * memory of its text, and most control nodes never read most objects. So the tree is parsed on
 * demand and cached only in a weak reference.
 */
final class PackedDocument extends Document {
    private final byte[] json;
    private final long weight;
    private final int fingerprint;
    private final int treeOverheadBytes;

    /** The cached tree. Volatile for safe publication, because tree nodes have non-final fields. */
    private volatile @Nullable WeakReference<ObjectNode> tree;

    PackedDocument(byte[] json) {
        JsonSummary summary = JsonSummary.of(json);
        this.json = json;
        this.treeOverheadBytes = summary.treeOverheadBytes();
        this.weight = summary.weight();
        this.fingerprint = summary.fingerprint();
    }

    /**
     * @param tree the parsed bytes, which serve readers until the next garbage collection
     */
    PackedDocument(byte[] json, ObjectNode tree) {
        this(json);
        this.tree = new WeakReference<>(tree);
    }

    @Override
    ObjectNode root() {
        ObjectNode cached = cachedTree();
        if (cached != null) {
            return cached;
        }
        ObjectNode parsed = Json.readObject(json);
        tree = new WeakReference<>(parsed);
        return parsed;
    }

    /** Decodes a whole document directly from the bytes, unless a tree is cached. */
    @Override
    public <T> T read(Class<T> type, String... path) {
        return path.length == 0 && cachedTree() == null
                ? Json.read(json, type)
                : super.read(type, path);
    }

    @Override
    public ObjectNode mutableCopy() {
        ObjectNode cached = cachedTree();
        return cached == null ? Json.readObject(json) : cached.deepCopy();
    }

    @Override
    public byte[] toBytes() {
        return json.clone();
    }

    @Override
    public long weight() {
        return weight;
    }

    @Override
    int treeOverheadBytes() {
        return treeOverheadBytes;
    }

    @Override
    public long memoryBytes() {
        return Math.max(weight, json.length);
    }

    @Override
    public boolean isSameJson(Document other) {
        return !certainlyDiffers(other) && super.isSameJson(other);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return (other instanceof PackedDocument packed && Arrays.equals(json, packed.json))
                || (other instanceof Document document
                        && !certainlyDiffers(document)
                        && super.equals(document));
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }

    /**
     * Returns true if the precomputed content hashes or sizes differ, which settles a comparison
     * without parsing either document.
     */
    private boolean certainlyDiffers(Document other) {
        return other instanceof PackedDocument packed
                && (fingerprint != packed.fingerprint || weight != packed.weight);
    }

    private @Nullable ObjectNode cachedTree() {
        WeakReference<ObjectNode> reference = tree;
        return reference == null ? null : reference.get();
    }
}

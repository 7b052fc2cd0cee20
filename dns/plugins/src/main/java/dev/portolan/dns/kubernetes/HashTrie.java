package dev.portolan.dns.kubernetes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A persistent map, implemented as a hash array mapped trie (Bagwell, <i>Ideal Hash Trees</i>,
 * 2001). An update copies only the few small arrays on the path to the key.
 */
final class HashTrie<K, V> {
    private static final int BITS_PER_LEVEL = 5;
    private static final int MASK = (1 << BITS_PER_LEVEL) - 1;

    private final Node<K, V> root;

    private HashTrie(Node<K, V> root) {
        this.root = root;
    }

    static <K, V> HashTrie<K, V> empty() {
        return new HashTrie<>(new Branch<>(0, List.of()));
    }

    private sealed interface Node<K, V> {}

    /**
     * An inner node with up to 32 children, selected by five bits of the hash.
     *
     * @param bitmap one bit per occupied slot; {@code nodes} holds the children in bit order
     */
    private record Branch<K, V>(int bitmap, List<Node<K, V>> nodes) implements Node<K, V> {
        int position(int bit) {
            return Integer.bitCount(bitmap & (bit - 1));
        }
    }

    /** The entries that share a hash. There is more than one only after a collision. */
    private record Leaf<K, V>(int hash, List<Entry<K, V>> entries) implements Node<K, V> {
        @Nullable V get(K key) {
            for (Entry<K, V> entry : entries) {
                if (entry.key().equals(key)) {
                    return entry.value();
                }
            }
            return null;
        }

        /**
         * Returns a copy with the key set to {@code value}, or removed if {@code value} is null.
         */
        Leaf<K, V> with(K key, @Nullable V value) {
            List<Entry<K, V>> changed = new ArrayList<>(entries.size() + 1);
            for (Entry<K, V> entry : entries) {
                if (!entry.key().equals(key)) {
                    changed.add(entry);
                }
            }
            if (value != null) {
                changed.add(new Entry<>(key, value));
            }
            return new Leaf<>(hash, List.copyOf(changed));
        }
    }

    private record Entry<K, V>(K key, V value) {}

    @Nullable V get(K key) {
        int hash = hash(key);
        Node<K, V> node = root;
        for (int shift = 0; node instanceof Branch<K, V> branch; shift += BITS_PER_LEVEL) {
            int bit = bit(hash, shift);
            if ((branch.bitmap() & bit) == 0) {
                return null;
            }
            node = branch.nodes().get(branch.position(bit));
        }
        return node instanceof Leaf<K, V> leaf && leaf.hash() == hash ? leaf.get(key) : null;
    }

    /** Visits every value in unspecified order. */
    void forEach(Consumer<V> action) {
        forEach(root, action);
    }

    private static <K, V> void forEach(Node<K, V> node, Consumer<V> action) {
        switch (node) {
            case Leaf<K, V> leaf -> leaf.entries().forEach(entry -> action.accept(entry.value()));
            case Branch<K, V> branch -> branch.nodes().forEach(child -> forEach(child, action));
        }
    }

    HashTrie<K, V> with(K key, V value) {
        return new HashTrie<>(update(root, 0, hash(key), key, value));
    }

    HashTrie<K, V> without(K key) {
        return get(key) == null ? this : new HashTrie<>(update(root, 0, hash(key), key, null));
    }

    private static <K, V> Node<K, V> update(
            Node<K, V> node, int shift, int hash, K key, @Nullable V value) {
        return switch (node) {
            case Leaf<K, V> leaf ->
                    leaf.hash() == hash
                            ? leaf.with(key, value)
                            : update(wrapInBranch(leaf, shift), shift, hash, key, value);
            case Branch<K, V> branch -> update(branch, shift, hash, key, value);
        };
    }

    private static <K, V> Branch<K, V> update(
            Branch<K, V> branch, int shift, int hash, K key, @Nullable V value) {
        int bit = bit(hash, shift);
        int position = branch.position(bit);
        List<Node<K, V>> nodes = new ArrayList<>(branch.nodes());
        if ((branch.bitmap() & bit) == 0) {
            nodes.add(position, new Leaf<K, V>(hash, List.of()).with(key, value));
            return new Branch<>(branch.bitmap() | bit, List.copyOf(nodes));
        }
        Node<K, V> child = update(nodes.get(position), shift + BITS_PER_LEVEL, hash, key, value);
        if (isEmpty(child)) {
            nodes.remove(position);
            return new Branch<>(branch.bitmap() & ~bit, List.copyOf(nodes));
        }
        nodes.set(position, child);
        return new Branch<>(branch.bitmap(), List.copyOf(nodes));
    }

    /** Moves a leaf one level down, so that a key with a different hash can become its sibling. */
    private static <K, V> Branch<K, V> wrapInBranch(Leaf<K, V> leaf, int shift) {
        return new Branch<>(bit(leaf.hash(), shift), List.of(leaf));
    }

    private static boolean isEmpty(Node<?, ?> node) {
        return switch (node) {
            case Leaf<?, ?> leaf -> leaf.entries().isEmpty();
            case Branch<?, ?> branch -> branch.nodes().isEmpty();
        };
    }

    private static int bit(int hash, int shift) {
        return 1 << (hash >>> shift & MASK);
    }

    /** Mixes the hash code, because IP addresses and short names differ in only a few bits. */
    private static int hash(Object key) {
        int hash = key.hashCode() * 0x9E3779B9;
        return hash ^ hash >>> 15;
    }
}

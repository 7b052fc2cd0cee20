package dev.portolan.model.collection;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A position in a B+ tree, for walking two versions side by side in key order. It opens a subtree
 * only if the other version does not share it. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // Sharing is identity, and testing it reads no memory.
final class BTreeCursor<K extends Comparable<? super K>, V> {
    /** The subtrees that remain, in key order. */
    private final Deque<BTreeNode<K, V>> nodes = new ArrayDeque<>();

    /** The position in the first node, if that is a leaf; otherwise 0. */
    private int index;

    BTreeCursor(BTreeNode<K, V> root) {
        if (root.size > 0) {
            nodes.push(root);
        }
    }

    boolean isAtEnd() {
        return nodes.isEmpty();
    }

    /**
     * Skips a shared subtree, or opens a branch. Returns false if each cursor is at an entry or at
     * its end.
     */
    boolean tryAlignWith(BTreeCursor<K, V> other) {
        if (nodes.peek() == other.nodes.peek() && index == other.index) {
            skipNode();
            other.skipNode();
            return true;
        }
        // Two calls, so that no variable merges the cursors: JDK 25's C2 has turned one into null.
        return branchSize() >= other.branchSize() ? tryOpenBranch() : other.tryOpenBranch();
    }

    private int branchSize() {
        return nodes.peek() instanceof BTreeBranch<K, V> branch ? branch.size : 0;
    }

    private boolean tryOpenBranch() {
        if (!(nodes.peek() instanceof BTreeBranch<K, V> branch)) {
            return false;
        }
        nodes.pop();
        for (int i = branch.width() - 1; i >= 0; i--) {
            nodes.push(branch.child(i));
        }
        return true;
    }

    /** Compares the current keys. The end follows every key. */
    int compareKeys(BTreeCursor<K, V> other) {
        if (isAtEnd() || other.isAtEnd()) {
            return isAtEnd() ? 1 : -1;
        }
        return key() == other.key() ? 0 : key().compareTo(other.key());
    }

    K key() {
        return leaf().key(index);
    }

    V value() {
        return leaf().value(index);
    }

    void advance() {
        if (++index == leaf().width()) {
            skipNode();
        }
    }

    private void skipNode() {
        nodes.pop();
        index = 0;
    }

    private BTreeLeaf<K, V> leaf() {
        return (BTreeLeaf<K, V>) nodes.getFirst();
    }
}

package dev.portolan.control.engines.etcd;

import dev.portolan.model.control.NodeName;

/** The layout of the keys under a prefix. The module README describes each. */
record EtcdKeys(String prefix) {
    /** The bound that stands for the first or the last key of all. */
    static final String UNBOUNDED = "\0";

    String root() {
        return prefix + "/";
    }

    String identity() {
        return root() + "identity";
    }

    String authority() {
        return root() + "authority";
    }

    String origin() {
        return root() + "origin";
    }

    String manifest() {
        return root() + "snapshot";
    }

    String chunks() {
        return root() + "chunks/";
    }

    String chunks(String snapshot) {
        return chunks() + snapshot + "/";
    }

    String chunk(String snapshot, int number) {
        return chunks(snapshot) + number;
    }

    String log() {
        return root() + "log/";
    }

    /** Returns the key that names the last entry. Sorts after all segments. */
    String head() {
        return log() + "head";
    }

    String segment(long segment) {
        return log() + EntryId.prefixOf(segment);
    }

    String entry(EntryId id) {
        return log() + id.value();
    }

    EntryId entryOf(String key) {
        return new EntryId(key.substring(log().length()));
    }

    /** Returns the prefix of the keys that expire with a node's lease. */
    String leased() {
        return root() + "leased/";
    }

    String leader() {
        return leased() + "leader";
    }

    String node(NodeName name) {
        return leased() + "nodes/" + name.value();
    }

    String known() {
        return leased() + "known/";
    }

    String known(NodeName name) {
        return known() + name.value();
    }

    /** Returns the first key after all that begin with a path ending in a slash. */
    static String endOf(String path) {
        return path.substring(0, path.length() - 1) + (char) ('/' + 1);
    }
}

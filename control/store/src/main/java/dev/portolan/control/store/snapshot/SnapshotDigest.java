package dev.portolan.control.store.snapshot;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** An incremental SHA-256 hash of a snapshot's content. Single-use and not thread-safe. */
final class SnapshotDigest {
    private final MessageDigest sha256;

    SnapshotDigest() {
        try {
            this.sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK has no SHA-256", e);
        }
    }

    void update(byte[] bytes, int offset, int length) {
        sha256.update(bytes, offset, length);
    }

    void update(byte[] bytes) {
        sha256.update(bytes);
    }

    String finishHex() {
        return HexFormat.of().formatHex(sha256.digest());
    }
}

package dev.portolan.control.store.snapshot;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import dev.portolan.control.store.log.LogIndex;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Downloads a peer's snapshot chunk by chunk, verifies it, and stores it like a locally written
 * one.
 */
public final class SnapshotFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

    private final SnapshotDirectory files;

    public SnapshotFetcher(SnapshotDirectory files) {
        this.files = files;
    }

    /**
     * Fetches the source's newest snapshot if its index is at least {@code minIndex}.
     *
     * @return the snapshot's index, or empty if the source has no such snapshot
     * @throws SnapshotException if the source does not respond or the data does not match the
     *     manifest; the partial file is removed
     */
    public Optional<LogIndex> fetch(LogIndex minIndex, SnapshotSource source) {
        Optional<SnapshotManifest> newest = source.newestManifest(minIndex);
        newest.ifPresent(manifest -> fetch(manifest, source));
        return newest.map(SnapshotManifest::index);
    }

    private void fetch(SnapshotManifest manifest, SnapshotSource source) {
        files.write(manifest.index(), target -> download(manifest, source, target));
        LOG.info(
                "snapshot={} fetched=true chunks={} bytes={}",
                manifest.index().value(),
                manifest.chunks(),
                manifest.bytes());
    }

    private static void download(
            SnapshotManifest manifest, SnapshotSource source, OutputStream target)
            throws IOException {
        Hasher digest = Hashing.sha256().newHasher();
        for (int number = 0; number < manifest.chunks(); number++) {
            byte[] chunk = source.readChunk(manifest.index(), number);
            if (chunk.length != manifest.chunkLength(number)) {
                throw new SnapshotException(
                        "chunk "
                                + number
                                + " of the snapshot at index "
                                + manifest.index().value()
                                + " has "
                                + chunk.length
                                + " bytes, expected "
                                + manifest.chunkLength(number));
            }
            digest.putBytes(chunk);
            target.write(chunk);
        }
        if (!digest.hash().toString().equals(manifest.digest())) {
            throw new SnapshotException(
                    "the fetched snapshot at index "
                            + manifest.index().value()
                            + " does not match the digest in its manifest");
        }
    }
}

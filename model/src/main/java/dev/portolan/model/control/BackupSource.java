package dev.portolan.model.control;

import java.io.IOException;
import java.io.OutputStream;

/** A source of backups of the control cluster's whole replicated state, for disaster recovery. */
public interface BackupSource {
    /**
     * Writes a consistent backup that includes every write acknowledged before the call. The store
     * keeps accepting writes meanwhile. Blocks until the backup is complete, and leaves {@code
     * target} open.
     *
     * @throws dev.portolan.model.resource.StoreException {@code UNAVAILABLE} if there is no leader;
     *     {@code target} is then untouched
     * @throws IOException if writing to {@code target} fails
     */
    void write(OutputStream target) throws IOException;
}

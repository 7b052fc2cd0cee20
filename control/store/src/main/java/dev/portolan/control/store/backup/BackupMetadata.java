package dev.portolan.control.store.backup;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.model.resource.Revision;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;

/**
 * The header that describes a backup and precedes the state in the file.
 *
 * @param cluster the name of the control cluster
 * @param takenAt the time at which the cluster had this state
 * @param complete true if the backup contains every write acknowledged by then; false for a backup
 *     from one node's files, where this is unknown
 * @param index the log index up to which all entries are included
 * @param committedIndex the last index known to be committed; later entries may never have been
 *     acknowledged
 */
public record BackupMetadata(
        String cluster,
        Instant takenAt,
        boolean complete,
        LogIndex index,
        LogIndex committedIndex,
        Revision revision,
        int objectCount) {
    /**
     * Differs from the first byte of any encoded state, which distinguishes a backup from a node's
     * snapshot.
     */
    private static final byte MAGIC = 'B';

    private static final int FORMAT = 1;

    public BackupMetadata {
        if (committedIndex.compareTo(index) > 0) {
            throw new IllegalArgumentException(
                    "committed index "
                            + committedIndex.value()
                            + " is beyond the last index "
                            + index.value());
        }
    }

    /** Returns the number of included entries that are not known to be committed. */
    public long possiblyUncommittedEntries() {
        return index.value() - committedIndex.value();
    }

    void write(OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(target);
        out.writeByte(MAGIC);
        out.writeInt(FORMAT);
        out.writeUTF(cluster);
        out.writeLong(takenAt.toEpochMilli());
        out.writeBoolean(complete);
        out.writeLong(index.value());
        out.writeLong(committedIndex.value());
        out.writeLong(revision.value());
        out.writeInt(objectCount);
        out.flush();
    }

    /**
     * Reads the metadata from the start of a backup's content.
     *
     * @param file the path for error messages
     * @throws BackupException if the content is not a backup in a supported format
     */
    static BackupMetadata read(InputStream source, Path file) throws IOException {
        DataInputStream in = new DataInputStream(source);
        if (in.readByte() != MAGIC) {
            throw new BackupException(
                    file
                            + " is a node's own snapshot, not a backup: to back up the node's"
                            + " directory, run portolan backup create --data-dir");
        }
        int format = in.readInt();
        if (format != FORMAT) {
            throw new BackupException(
                    file
                            + " is a backup of format "
                            + format
                            + ", this version reads "
                            + FORMAT
                            + ": use the version that wrote it, or a newer one");
        }
        return new BackupMetadata(
                in.readUTF(),
                Instant.ofEpochMilli(in.readLong()),
                in.readBoolean(),
                new LogIndex(in.readLong()),
                new LogIndex(in.readLong()),
                new Revision(in.readLong()),
                in.readInt());
    }
}

package dev.portolan.chaos.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;

/**
 * A simulated power cut, which rolls back unsynced changes using the preloaded library's undo log.
 * Synced changes always survive. The rest is lost either entirely or at random. In the random case
 * each 4096-byte page and each file size is decided separately, because disks write back in any
 * order, while a prefix of the directory changes survives, because file systems keep those in
 * order.
 */
public final class PowerCut {
    /** The point at which a change to a directory entry becomes durable. */
    public enum EntryDurability {
        /** After the directory is synced, which is all that POSIX guarantees. */
        SYNCED_WITH_DIRECTORY,
        /** After any later sync, as on a journaling file system such as ext4. */
        SYNCED_WITH_ANY_SYNC
    }

    /** Decides which unsynced changes survive. */
    private record LossModel(BooleanSupplier isLost, IntUnaryOperator survivingEntryChanges) {}

    private final EntryDurability entryDurability;
    private final LossModel lossModel;

    private PowerCut(EntryDurability entryDurability, LossModel lossModel) {
        this.entryDurability = entryDurability;
        this.lossModel = lossModel;
    }

    /**
     * Returns a power cut that loses every unsynced change: the worst case, though not the most
     * likely one.
     */
    public static PowerCut losingAll(EntryDurability entryDurability) {
        return new PowerCut(entryDurability, new LossModel(() -> true, _ -> 0));
    }

    /** Returns a power cut that loses a random part of the unsynced changes. */
    public static PowerCut losingSome(EntryDurability entryDurability, RandomGenerator random) {
        var lossModel = new LossModel(random::nextBoolean, count -> random.nextInt(count + 1));
        return new PowerCut(entryDurability, lossModel);
    }

    /** Rolls back the lost changes in the directory, then discards the undo log. */
    RollbackSummary apply(Path directory, Path stateDirectory) throws IOException {
        Path retainedDirectory = stateDirectory.resolve("kept");
        Path logFile = stateDirectory.resolve("undo.log");
        UnsyncedChanges unsynced =
                UnsyncedChanges.fromLog(UndoRecord.readLog(logFile), entryDurability);
        DirectoryRollback rollback = new DirectoryRollback(directory, retainedDirectory);
        int files = 0;
        int pages = 0;
        for (Map.Entry<Long, UnsyncedFileChanges> entry : unsynced.files().entrySet()) {
            Path file = rollback.find(entry.getKey());
            if (file != null && !entry.getValue().isEmpty()) {
                files++;
                pages += entry.getValue().undo(file, lossModel.isLost());
            }
        }
        List<UndoRecord> changes = unsynced.entryChanges();
        int surviving = lossModel.survivingEntryChanges().applyAsInt(changes.size());
        List<UndoRecord> lost = changes.subList(surviving, changes.size());
        rollback.undo(lost.reversed());
        Files.deleteIfExists(logFile);
        DirectoryRollback.deleteTree(retainedDirectory);
        Files.createDirectory(retainedDirectory);
        return new RollbackSummary(files, pages, lost.size());
    }

    /** The changes that are not yet durable at the end of an undo log. */
    private record UnsyncedChanges(
            Map<Long, UnsyncedFileChanges> files, List<UndoRecord> entryChanges) {
        static UnsyncedChanges fromLog(List<UndoRecord> log, EntryDurability durability) {
            Set<Long> cancelled = new HashSet<>();
            log.forEach(record -> {
                if (record instanceof UndoRecord.Cancel cancel) {
                    cancelled.add(cancel.cancelledPosition());
                }
            });
            UnsyncedChanges unsynced = new UnsyncedChanges(new HashMap<>(), new ArrayList<>());
            log.stream()
                    .filter(record -> !cancelled.contains(record.position()))
                    .forEach(record -> unsynced.add(record, durability));
            return unsynced;
        }

        private void add(UndoRecord record, EntryDurability durability) {
            switch (record) {
                case UndoRecord.Write write -> file(write.inode()).add(write);
                case UndoRecord.Resize resize -> file(resize.inode()).add(resize);
                case UndoRecord.Sync sync -> {
                    file(sync.inode()).sync(sync.upTo());
                    syncEntries(sync.upTo(), durability);
                }
                case UndoRecord.SyncRange sync -> {
                    file(sync.inode()).syncRange(sync.upTo(), sync.offset(), sync.length());
                    syncEntries(sync.upTo(), durability);
                }
                case UndoRecord.SyncFailed sync -> file(sync.inode()).syncFailed(sync.upTo());
                case UndoRecord.Create create -> entryChanges.add(create);
                case UndoRecord.Remove remove -> entryChanges.add(remove);
                case UndoRecord.Rename rename -> entryChanges.add(rename);
                case UndoRecord.SyncDirectory sync -> {
                    syncEntries(sync.upTo(), durability);
                    entryChanges.removeIf(change ->
                            change.position() < sync.upTo() && isIn(change, sync.directoryInode()));
                }
                case UndoRecord.Cancel cancel -> {}
            }
        }

        private void syncEntries(long upTo, EntryDurability durability) {
            if (durability == EntryDurability.SYNCED_WITH_ANY_SYNC) {
                entryChanges.removeIf(change -> change.position() < upTo);
            }
        }

        /**
         * Returns true if a sync of the directory makes the change durable. A rename belongs to its
         * target directory.
         */
        private static boolean isIn(UndoRecord change, long directory) {
            return switch (change) {
                case UndoRecord.Create create -> create.directoryInode() == directory;
                case UndoRecord.Remove remove -> remove.directoryInode() == directory;
                case UndoRecord.Rename rename -> rename.toDirectory() == directory;
                default -> false;
            };
        }

        private UnsyncedFileChanges file(long inode) {
            return files.computeIfAbsent(inode, number -> new UnsyncedFileChanges());
        }
    }
}

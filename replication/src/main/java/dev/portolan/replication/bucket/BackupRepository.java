package dev.portolan.replication.bucket;

import com.fasterxml.jackson.core.JacksonException;
import com.google.common.collect.Maps;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.common.io.ByteStreams;
import com.google.common.io.MoreFiles;
import com.google.common.util.concurrent.RateLimiter;

import dev.portolan.model.resource.Json;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Retention;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.generation.ManifestReader;
import dev.portolan.replication.generation.ParallelTasks;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The backups in one folder of a location: those of a volume group, or of the control cluster. A
 * backup is the object {@code index/FOLDER/TIME-NUMBER-TAG}, and the objects in {@code
 * data/FOLDER/} that it names. The index is written last and deleted first, and no object ever
 * changes. The tag is an HMAC under the folder's key, so a list alone shows which indexes are real.
 *
 * <p>An instance serves one piece of work, and lists the data objects once. {@link #read} and
 * {@link #write} are thread-safe.
 */
public final class BackupRepository implements AutoCloseable {
    /** The folder of the control cluster's backups. */
    public static final String CONTROL = "control";

    /** The prefix of all indexes. */
    public static final String INDEXES = "index/";

    /** The most content that a data object has, apart from framing. */
    public static final int PART_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(BackupRepository.class);
    private static final Pattern INDEX = Pattern.compile(INDEXES + "(.+)/([^/]+)-[0-9a-f]{32}");
    private static final Pattern GROUP_FOLDER =
            Pattern.compile(
                    "^volumes/([a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?/[a-z0-9.-]{1,253}/[a-z0-9.-]{1,70})$");
    private static final int MAX_OBJECT_BYTES = 2 * PART_BYTES;

    /** The age from which an object without an index belongs to no upload in progress. */
    private static final Duration ORPHAN_AGE = Duration.ofHours(1);

    /** The time by which the server may end a lock later than this clock does. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    private static final int MAX_PRUNED = 128;
    private static final String DAMAGED_SUFFIX = ".damaged";

    /**
     * A backup, as a list shows it.
     *
     * @param damageMark present if a verification has failed, so that no later backup may build on
     *     it
     */
    public record Entry(
            RestorePoint point, ObjectStore.Item item, Optional<ObjectStore.Item> damageMark) {}

    /** Writes the content of an object. */
    @FunctionalInterface
    public interface Writer {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Reads the content of an object. */
    @FunctionalInterface
    public interface Reader {
        void readFrom(InputStream in) throws IOException;
    }

    private final ObjectStore store;
    private final BucketAccess access;
    private final String folder;
    private final ObjectCipher cipher;
    private final Path scratch;
    private final BooleanSupplier isWanted;
    private final Optional<Instant> lockedUntil;
    private final Instant now;
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private final AtomicLong transferredBytes = new AtomicLong();
    private Optional<RateLimiter> kibibytes = Optional.empty();
    private volatile @Nullable Map<String, ObjectStore.Item> data;
    private volatile boolean isFlooded;

    /**
     * @param store stays open after {@link #close}
     * @param access has the {@linkplain BucketAccess#forFolder key of the folder}
     * @param scratch a directory that this instance creates and deletes; its parent must exist
     * @param isWanted is asked before each object, and ends the work if it returns false
     */
    public BackupRepository(
            ObjectStore store,
            BucketAccess access,
            String folder,
            Path scratch,
            Instant now,
            BooleanSupplier isWanted)
            throws IOException {
        this.store = store;
        this.access = access;
        this.folder = folder;
        this.scratch = scratch;
        this.now = now;
        this.isWanted = isWanted;
        cipher = new ObjectCipher(access);
        lockedUntil = access.s3().objectLock().map(lock -> lock.endFor(now));
        DurableFileOps.deleteRecursively(scratch);
        Files.createDirectory(
                scratch,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /**
     * Returns the folder of a volume group, or of all that have a prefix such as {@code
     * NAMESPACE/APPLICATION}.
     */
    public static String folderOf(String group) {
        return "volumes/" + group;
    }

    /**
     * The objects below {@link #INDEXES}, by what their names prove.
     *
     * @param backups by folder, newest first
     * @param unknown the keys that no holder of the folder's key has named
     */
    public record Indexes(Map<String, List<Entry>> backups, List<String> unknown) {
        private static final int MAX_UNKNOWN = 10_000;

        /**
         * Lists the indexes with a prefix, however many other objects lie among them.
         *
         * @param keys returns the access with the key of a folder
         */
        public static Indexes in(
                ObjectStore store, String prefix, Function<String, BucketAccess> keys)
                throws IOException {
            var unknown = new AtomicInteger();
            return of(
                    store.list(
                            INDEXES + prefix,
                            key ->
                                    (!key.endsWith("/")
                                                    && of(
                                                                    List.of(
                                                                            new ObjectStore.Item(
                                                                                    key,
                                                                                    "",
                                                                                    0,
                                                                                    Instant.EPOCH)),
                                                                    keys)
                                                            .unknown
                                                            .isEmpty())
                                            || unknown.incrementAndGet() <= MAX_UNKNOWN),
                    keys);
        }

        private static Indexes of(
                List<ObjectStore.Item> listed, Function<String, BucketAccess> keys) {
            Map<String, ObjectStore.Item> byKey = Maps.uniqueIndex(listed, ObjectStore.Item::key);
            Map<String, List<Entry>> backups = new TreeMap<>();
            List<String> unknown = new ArrayList<>();
            for (ObjectStore.Item item : listed) {
                // The lock of a mark may outlast its index.
                boolean isMark = item.key().endsWith(DAMAGED_SUFFIX);
                String key =
                        isMark ? item.key().substring(0, item.key().lastIndexOf('.')) : item.key();
                Matcher parts = INDEX.matcher(key);
                RestorePoint point =
                        parts.matches()
                                ? VolumeBackup.parseObjectName(parts.group(2)).orElse(null)
                                : null;
                if (point == null
                        || !key.equals(
                                indexKey(keys.apply(parts.group(1)), parts.group(1), point))) {
                    unknown.add(item.key());
                } else if (!isMark) {
                    backups.computeIfAbsent(parts.group(1), _ -> new ArrayList<>())
                            .add(
                                    new Entry(
                                            point,
                                            item,
                                            Optional.ofNullable(byKey.get(key + DAMAGED_SUFFIX))));
                }
            }
            unknown.removeIf(key -> key.endsWith("/")); // Some servers list folders.
            backups.values()
                    .forEach(entries ->
                            entries.sort(
                                    Comparator.comparing((Entry entry) -> entry.point().time())
                                            .reversed()));
            return new Indexes(backups, unknown);
        }
    }

    private static String indexKey(BucketAccess access, String folder, RestorePoint point) {
        String name = INDEXES + folder + "/" + VolumeBackup.objectName(point);
        return name + "-" + access.derive(name).substring(0, 32);
    }

    /** Returns the volume group whose folder this is, if any. */
    public static Optional<String> groupOf(String folder) {
        return GROUP_FOLDER.matcher(folder).results().map(match -> match.group(1)).findFirst();
    }

    /** Limits the average rate of later uploads. Zero means no limit. */
    public void limitBandwidth(long bytesPerSecond) {
        kibibytes =
                Optional.of(bytesPerSecond / 1024.0)
                        .filter(rate -> rate > 0)
                        .map(RateLimiter::create);
    }

    /** Returns the backups, newest first. */
    public List<Entry> backups() throws IOException {
        return Indexes.in(store, folder + "/", _ -> access)
                .backups()
                .getOrDefault(folder, List.of());
    }

    /** Returns the backup with this {@linkplain VolumeBackup#objectName name}. */
    public Entry require(String name) throws IOException {
        return backups().stream()
                .filter(entry -> VolumeBackup.objectName(entry.point()).equals(name))
                .findFirst()
                .orElseThrow(() -> missing(INDEXES + folder + "/" + name));
    }

    /** Records in the bucket that a backup is damaged, for every later primary. */
    public void markDamaged(Entry backup) throws IOException {
        if (backup.damageMark().isEmpty()) {
            put(backup.item().key() + DAMAGED_SUFFIX, _ -> {});
        }
    }

    public BackupIndex index(Entry backup) throws IOException {
        var json = new ByteArrayOutputStream();
        read(backup.item(), in -> in.transferTo(json));
        try {
            return Json.mapper().readValue(json.toByteArray(), BackupIndex.class);
        } catch (JacksonException e) {
            throw new BucketException(
                    BackupProblem.Reason.BackupDamaged,
                    "the object " + backup.item().key() + " is not the index of a backup",
                    e);
        }
    }

    /** Returns an index, or empty if it is damaged. */
    public Optional<BackupIndex> intactIndex(Entry backup) throws IOException {
        try {
            return Optional.of(index(backup));
        } catch (BucketException e) {
            if (!e.isDamage()) {
                throw e;
            }
            LOG.warn("event=backup-damaged bucket={} reason=\"{}\"", access, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Returns the name of a data object, which reveals nothing about its content. A repeated upload
     * finds its objects by it.
     */
    public String nameFor(String salt, HashCode content) {
        return access.derive("object " + salt + " " + content).substring(0, 32);
    }

    /** Returns true if a data object existed when this instance first asked. */
    public boolean has(String name) throws IOException {
        return data().containsKey(name);
    }

    /** Reads a data object. */
    public void read(String name, Reader reader) throws IOException {
        ObjectStore.Item item = find(name).orElse(null);
        if (item == null) {
            throw missing(dataKey(name));
        }
        read(item, reader);
    }

    /** Returns a temporary file with the concatenation of data objects. */
    public Path readFile(List<String> names) throws IOException {
        Path file = createScratchFile();
        try (OutputStream out = Files.newOutputStream(file)) {
            for (String name : names) {
                read(name, in -> in.transferTo(out));
                ManifestReader.checkFileSize(Files.size(file));
            }
        }
        return file;
    }

    /** Writes a data object, unless it exists. */
    public void write(String name, Writer writer) throws IOException {
        if (!has(name) && written.add(name)) {
            put(dataKey(name), writer);
        }
    }

    /** Stores a file in as many data objects as it takes, and returns their names. */
    public List<String> writeFile(Path file, String salt) throws IOException {
        List<String> names = new ArrayList<>();
        for (long offset = 0; offset < Files.size(file); offset += PART_BYTES) {
            ByteSource part = MoreFiles.asByteSource(file).slice(offset, PART_BYTES);
            names.add(nameFor(salt, part.hash(Hashing.sha256())));
            write(names.getLast(), part::copyTo);
        }
        return names;
    }

    /**
     * Deletes the data objects that this instance has written, for an upload that nothing will
     * resume.
     */
    public void discardWritten() throws IOException {
        data = null;
        for (ObjectStore.Item item : Maps.filterKeys(data(), written::contains).values()) {
            var _ = store.delete(item);
        }
    }

    /** Returns the value for {@link BackupIndex#lockedUntil}. */
    public Optional<Instant> lockedUntil() {
        return lockedUntil;
    }

    /**
     * Completes a backup whose data objects are stored.
     *
     * @param base the backup whose objects it shares, and whose lock may cover them already
     */
    public void publish(RestorePoint point, BackupIndex index, Optional<BackupIndex> base)
            throws IOException {
        data = null; // A former primary may have pruned meanwhile.
        Set<String> locked = new HashSet<>(written);
        base.filter(earlier -> earlier.lockedUntil().equals(lockedUntil))
                .ifPresent(earlier -> earlier.objects().forEach(locked::add));
        try (var transfers = new ParallelTasks()) {
            for (String name : index.objects().toList()) {
                ObjectStore.Item item = data().get(name);
                if (item == null) {
                    throw missing(dataKey(name));
                }
                if (lockedUntil.isPresent() && locked.add(name)) {
                    transfers.start(() -> store.extendLock(item, lockedUntil.get()));
                }
            }
            transfers.awaitAll();
        }
        put(
                indexKey(access, folder, point),
                out -> out.write(Json.mapper().writeValueAsBytes(index)));
    }

    /**
     * Deletes the backups that the rules do not keep, and the data objects that no backup names. A
     * damaged index stays, and so does all that it might name.
     *
     * @param newest stays in any case, even if a clock has put others after it
     */
    public void prune(Retention rules, Optional<Instant> newest) throws IOException {
        List<Entry> backups = backups();
        var all = new BitSet();
        all.set(0, backups.size());
        prune(backups, all, rules, newest);
    }

    /**
     * Like {@link #prune}, for backups that share no objects, in a time that does not grow with
     * what a lock keeps. Of many backups it reads only the oldest that may go and their neighbours,
     * and leaves the objects that these do not name.
     */
    public void pruneUnshared(Retention rules, Optional<Instant> newest) throws IOException {
        List<Entry> backups = backups();
        if (backups.size() <= MAX_PRUNED) {
            prune(rules, newest);
            return;
        }
        List<Instant> times = backups.stream().map(entry -> entry.point().time()).toList();
        BitSet selected = rules.select(times);
        var candidates = new BitSet();
        for (int i = times.size() - 1; i >= 0 && candidates.cardinality() < MAX_PRUNED; i--) {
            Instant time = times.get(i);
            candidates.set(
                    i,
                    !selected.get(i)
                            && access.s3()
                                    .objectLock()
                                    .filter(lock -> lock.endFor(time).isAfter(now))
                                    .isEmpty());
        }
        prune(backups, candidates, rules, newest);
    }

    /**
     * @param candidates the positions of the backups that may go
     */
    private void prune(
            List<Entry> backups, BitSet candidates, Retention rules, Optional<Instant> newest)
            throws IOException {
        List<Entry> readable = new ArrayList<>();
        List<BackupRetention.Backup> facts = new ArrayList<>();
        // The position of each backup that names an object. This takes less memory than the
        // indexes.
        Map<String, BitSet> users = new HashMap<>();
        Instant orphansBefore =
                backups.stream()
                        .map(entry -> entry.item().modified().minus(ORPHAN_AGE))
                        .max(Comparator.naturalOrder())
                        .orElse(Instant.MIN);
        for (int i = 0; i < backups.size(); i++) {
            Entry entry = backups.get(i);
            Optional<Instant> forever = Optional.of(Instant.MAX);
            if (candidates.get(Math.max(0, i - 1), i + 2).isEmpty()) {
                readable.add(entry);
                facts.add(new BackupRetention.Backup(entry.point(), 0, 0, forever));
                orphansBefore = Instant.MIN;
                continue;
            }
            BackupIndex index = intactIndex(entry).orElse(null);
            if (index != null) {
                index.objects()
                        .forEach(name ->
                                users.computeIfAbsent(name, _ -> new BitSet())
                                        .set(readable.size()));
                readable.add(entry);
                facts.add(
                        new BackupRetention.Backup(
                                entry.point(),
                                index.epoch(),
                                index.size(),
                                candidates.get(i) ? index.lockedUntil() : forever));
            } else {
                orphansBefore = Instant.MIN;
            }
        }
        BitSet kept = BackupRetention.select(facts, rules, now);
        Optional<Entry> refused = Optional.empty();
        for (int i = kept.nextClearBit(0); i < readable.size(); i = kept.nextClearBit(i + 1)) {
            Entry entry = readable.get(i);
            if (newest.equals(Optional.of(entry.point().time()))) {
                kept.set(i);
            } else if (!deleteIndex(entry)) {
                kept.set(i);
                if (facts.get(i)
                        .lockedUntil()
                        .filter(now.minus(MAX_CLOCK_SKEW)::isBefore)
                        .isEmpty()) {
                    refused = Optional.of(entry);
                }
            }
        }
        deleteData(users, kept, orphansBefore);
        if (refused.isPresent()) {
            throw new BucketException(
                    BackupProblem.Reason.AccessDenied,
                    "cannot delete "
                            + access
                            + "/"
                            + refused.get().item().key()
                            + ", although its lock has ended; give the access key"
                            + " s3:DeleteObjectVersion, or remove the bucket's own retention or"
                            + " legal hold");
        }
    }

    /**
     * Deletes all backups, as far as they are not locked. Its index goes last, so that a later call
     * finds what a failure has left.
     *
     * @return true if nothing is left
     */
    public boolean deleteAll(List<Entry> backups) throws IOException {
        Collection<ObjectStore.Item> objects = data().values();
        for (Entry older : backups.subList(1, backups.size()).reversed()) {
            if (!deleteIndex(older)) {
                return false;
            }
        }
        boolean isEmpty = true;
        for (ObjectStore.Item item : objects) {
            isEmpty &= delete(item);
        }
        return isEmpty && deleteIndex(backups.getFirst());
    }

    private boolean deleteIndex(Entry entry) throws IOException {
        if (!delete(entry.item())) {
            return false;
        }
        if (entry.damageMark().isPresent()) {
            var _ = delete(entry.damageMark().get());
        }
        LOG.info("event=backup-pruned bucket={} object={}", access, entry.item().key());
        return true;
    }

    private void deleteData(Map<String, BitSet> users, BitSet kept, Instant orphansBefore)
            throws IOException {
        for (ObjectStore.Item item : data().values()) {
            BitSet positions = users.get(item.name());
            if (positions == null
                    ? item.modified().isBefore(orphansBefore)
                    : !positions.intersects(kept)) {
                var _ = delete(item); // A later run gets one that is still locked.
            }
        }
        data = null;
    }

    /** Returns the bytes that were sent and received, without HTTP's own. */
    public long transferredBytes() {
        return transferredBytes.get();
    }

    /** Creates an empty file that lasts until {@link #close}. */
    public Path createScratchFile() throws IOException {
        return Files.createTempFile(scratch, "", "");
    }

    /** Throws if the work is no longer wanted. */
    public void checkWanted() throws InterruptedIOException {
        if (!isWanted.getAsBoolean()) {
            throw new InterruptedIOException(
                    "the work on the backups of " + folder + " was cancelled");
        }
    }

    /** Asks for each object if a member has flooded the folder, so that a restore still works. */
    private Optional<ObjectStore.Item> find(String name) throws IOException {
        try {
            if (!isFlooded) {
                return Optional.ofNullable(data().get(name));
            }
        } catch (ObjectStore.TooManyObjectsException _) {
            isFlooded = true;
        }
        return store.list(dataKey(name), dataKey(name)::equals).stream().findFirst();
    }

    private Map<String, ObjectStore.Item> data() throws IOException {
        Map<String, ObjectStore.Item> known = data;
        if (known == null) {
            known =
                    store
                            .list(dataKey(""), key -> key.indexOf('/', dataKey("").length()) < 0)
                            .stream()
                            .collect(
                                    Collectors.toMap(
                                            ObjectStore.Item::name,
                                            item -> item,
                                            (first, _) -> first));
            data = known;
        }
        return known;
    }

    /**
     * Objects pass through files, so that a slow bucket takes none of the heap that replication
     * needs.
     */
    private void put(String key, Writer writer) throws IOException {
        checkWanted();
        Path file = createScratchFile();
        try {
            try (OutputStream out = cipher.encrypt(key, file)) {
                writer.writeTo(out);
            }
            long bytes = Files.size(file);
            kibibytes.ifPresent(limit -> limit.acquire((int) Math.ceilDiv(bytes, 1024)));
            store.put(key, file, lockedUntil);
            transferredBytes.addAndGet(bytes);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private void read(ObjectStore.Item item, Reader reader) throws IOException {
        checkWanted();
        if (item.bytes() > MAX_OBJECT_BYTES) {
            throw BucketException.damaged(
                    "the object " + item.key() + " is too large to be part of a backup");
        }
        Path file = createScratchFile();
        try {
            store.get(item, file);
            transferredBytes.addAndGet(item.bytes());
            try (InputStream in = cipher.decrypt(item.key(), file)) {
                reader.readFrom(ByteStreams.limit(in, MAX_OBJECT_BYTES));
                if (in.read() >= 0) {
                    throw BucketException.damaged(
                            "the object " + item.key() + " has more content than expected");
                }
            } catch (EOFException _) {
                throw BucketException.damaged(
                        "the object " + item.key() + " has less content than expected");
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private boolean delete(ObjectStore.Item item) throws IOException {
        checkWanted();
        return store.delete(item);
    }

    private String dataKey(String name) {
        return "data/" + folder + "/" + name;
    }

    private static BucketException missing(String key) {
        return BucketException.damaged("the object " + key + " is missing");
    }

    @Override
    public void close() throws IOException {
        DurableFileOps.deleteRecursively(scratch);
    }
}

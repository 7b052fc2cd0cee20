package dev.portolan.replication.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;

import dev.portolan.members.FederationUid;
import dev.portolan.model.volume.BackupStatus;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.Retention;
import dev.portolan.model.volume.S3Bucket;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.replication.bucket.BackupIndex;
import dev.portolan.replication.bucket.BackupRepository;
import dev.portolan.replication.bucket.BucketException;
import dev.portolan.replication.bucket.ObjectStore;
import dev.portolan.replication.bucket.OrphanedBackups;
import dev.portolan.replication.bucket.OwnerMarker;
import dev.portolan.replication.fake.InMemoryObjectStore;
import dev.portolan.replication.generation.DamagedGenerationException;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.StoreFixture;
import dev.portolan.replication.generation.WritePause;
import dev.portolan.replication.pages.PageDigest;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the format of backups with real volumes and stores, and a bucket in memory. */
class GenerationBackupTest {
    private static final int PAGE = PageDigest.PAGE_BYTES;
    private static final String FOLDER = BackupRepository.folderOf(StoreFixture.GROUP.toString());

    @TempDir Path directory;
    private final InMemoryObjectStore bucket = new InMemoryObjectStore();
    private Optional<S3Bucket.ObjectLock> lock = Optional.empty();
    private StoreFixture source;
    private long generation;

    @BeforeEach
    void fillTheVolume() throws IOException {
        source = new StoreFixture(directory);
        Files.write(source.volume.resolve("table"), StoreFixture.randomBytes(64 * PAGE + 100, 1));
        Files.writeString(source.volume.resolve("passwords"), "hunter2");
    }

    @Test
    void restoresFromFoldersThatAMemberHasFlooded() throws IOException {
        backUp();
        for (String key : List.copyOf(bucket.objects.keySet())) {
            String folder = key.substring(0, key.lastIndexOf('/') + 1);
            if (!bucket.objects.containsKey(folder + "junk-0")) {
                IntStream.rangeClosed(0, ObjectStore.MAX_LISTED)
                        .forEach(i -> bucket.objects.put(folder + "junk-" + i, new byte[0]));
            }
        }

        assertRestores(0, content());
    }

    @Test
    void aNamesakeInASubfolderHidesNoObject() throws IOException {
        backUp();
        for (String key : List.copyOf(bucket.objects.keySet())) {
            bucket.objects.put(key.replaceFirst("[^/]+$", "!/$0"), new byte[100]);
        }

        assertRestores(0, content());
    }

    @Test
    void sendsOnlyChangedPagesAndNothingInClear() throws IOException {
        backUp();
        long first = bucket.bytes();
        overwrite(3, 40);

        backUp();

        assertThat(bucket.bytes() - first).isBetween(2L * PAGE, 3L * PAGE);
        assertThat(bucket.objects.values())
                .noneMatch(object ->
                        new String(object, StandardCharsets.ISO_8859_1)
                                .matches("(?s).*(hunter2|passwords).*"));
        assertRestores(0, content());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void everyRetainedBackupOfARandomHistoryRestores(int seed) throws IOException {
        var random = new Random(seed);
        Deque<Map<String, HashCode>> contents = new ArrayDeque<>();
        for (int round = 0; round < 12; round++) {
            overwrite(random.ints(random.nextInt(30), 0, 80).toArray());
            Path other = source.volume.resolve(List.of("a", "m", "z").get(random.nextInt(3)));
            if (!Files.deleteIfExists(other)) {
                Files.write(
                        other,
                        StoreFixture.randomBytes(random.nextInt(3 * PAGE), random.nextLong()));
            }
            backUp();
            prune(3);
            contents.addFirst(content());
        }

        assertThat(bucket.list("index/")).hasSize(3);
        assertThat(bucket.bytes()).isLessThan(4 * 90L * PAGE);
        for (int age = 0; age < 3; age++) {
            assertRestores(age, contents.removeFirst());
        }
    }

    @Test
    void anyMissingAlteredOrSwappedObjectIsFoundAndNothingIsRestored() throws IOException {
        backUp();
        Map<String, byte[]> intact = Map.copyOf(bucket.objects);
        for (var object : intact.entrySet()) {
            byte[] flipped = object.getValue().clone();
            flipped[flipped.length - 1] ^= 1;
            byte[] other =
                    intact.values().stream()
                            .filter(bytes -> !Arrays.equals(bytes, object.getValue()))
                            .findFirst()
                            .orElseThrow();
            for (byte[] damaged :
                    Arrays.asList(
                            null,
                            flipped,
                            other,
                            new byte[0],
                            Arrays.copyOf(flipped, flipped.length / 2),
                            Arrays.copyOf(object.getValue(), flipped.length + 1))) {
                if (damaged == null && object.getKey().startsWith("index/")) {
                    continue;
                }
                bucket.objects.compute(object.getKey(), (_, _) -> damaged);
                GenerationStore target = newStore();
                try (BackupRepository repository = repository()) {
                    BackupRepository.Entry backup = repository.backups().getFirst();
                    assertThatThrownBy(() -> GenerationDownload.verify(repository, backup))
                            .isInstanceOfSatisfying(
                                    BucketException.class, e -> assertThat(e.isDamage()).isTrue())
                            .hasMessageContaining(object.getKey());
                    assertThatThrownBy(() -> GenerationDownload.into(target, repository, backup))
                            .isInstanceOf(BucketException.class);
                }
                assertThat(target.all()).isEmpty();
                bucket.objects.putAll(intact);
            }
        }
    }

    @Test
    void theBackupAfterAMissingObjectIsWholeAndNamesTheDamage() throws IOException {
        backUp();
        for (int position = 0; position < 4; position++) {
            List<String> needed = objectsOfNewest();
            bucket.objects.remove(needed.get(position % needed.size()));

            assertThat(backUp())
                    .map(BackupStatus.Damage::message)
                    .get()
                    .asString()
                    .contains("missing");
            assertRestores(0, content());
        }
    }

    @Test
    void theBackupAfterAKnownDamageSharesNothingWithIt() throws IOException {
        backUp();

        objectsOfNewest().forEach(key -> bucket.objects.get(key)[50] ^= 1);

        try (BackupRepository repository = repository()) {
            repository.markDamaged(repository.backups().getFirst());
        }
        backUp();
        prune(1);
        assertThat(bucket.list("index/")).hasSize(1);

        assertRestores(0, content());
    }

    @Test
    void aBrokenUploadKeepsTheLastBackupAndResumes() throws IOException {
        backUp();
        Map<String, HashCode> good = content();
        overwrite(1, 2, 3);
        GenerationManifest manifest = snapshot();
        // With room for one object in each attempt: the pack, the manifest, the extents, and then
        // the index.
        for (int attempt = 0; attempt < 3; attempt++) {
            bucket.room.set(1);
            assertThatThrownBy(() -> upload(manifest)).hasMessage("full");
            prune(1);
            assertRestores(0, good);
        }

        bucket.room.set(1);
        upload(manifest);
        upload(manifest);

        assertRestores(0, content());
    }

    @Test
    void aPageThatTheNodeHasDamagedStaysOutOfTheBucket() throws IOException {
        GenerationManifest manifest = snapshot();
        StoreFixture.flipByte(StoreFixture.packs(source.root).getFirst(), 5000);

        assertThatThrownBy(() -> upload(manifest)).isInstanceOf(DamagedGenerationException.class);
        assertThat(bucket.list("index/")).isEmpty();
    }

    @Test
    void sharedObjectsStayLockedAsLongAsTheNewestBackup() throws IOException {
        lock = Optional.of(new S3Bucket.ObjectLock(S3Bucket.LockMode.Compliance, "4h"));
        for (int hour = 0; hour < 12; hour++) {
            overwrite(hour);
            backUp();
            prune(1);
            assertThat(objectsOfNewest())
                    .allSatisfy(key ->
                            assertThat(bucket.locks.get(key))
                                    .isAfterOrEqualTo(bucket.now.plusSeconds(4 * 3600)));
        }

        assertThat(bucket.list("index/")).hasSize(5);
        try (BackupRepository repository = repository()) {
            GenerationDownload.verify(repository, repository.backups().getLast());
        }
    }

    @Test
    void orphansGoUnlessADamagedIndexMayNameThem() throws IOException {
        backUp();
        bucket.put(
                "data/" + FOLDER + "/orphan", source.volume.resolve("passwords"), Optional.empty());
        String oldest = bucket.list("index/").getFirst().key();
        backUp();
        backUp();

        bucket.objects.get(oldest)[50] ^= 1;
        prune(1);
        assertThat(bucket.objects).containsKeys(oldest, "data/" + FOLDER + "/orphan");

        bucket.objects.remove(oldest);
        prune(1);
        assertThat(bucket.list("data/"))
                .extracting(ObjectStore.Item::key)
                .containsExactlyInAnyOrderElementsOf(objectsOfNewest());
    }

    @Test
    void theLastBackupBeforeALossOfDataStaysForTheGracePeriod() throws IOException {
        backUp();
        Map<String, HashCode> good = content();
        Files.delete(source.volume.resolve("table"));
        for (int hour = 0; hour < 5; hour++) {
            backUp();
            prune(1);
        }
        assertRestores(2, good);

        bucket.now = bucket.now.plus(Duration.ofDays(7));
        prune(1);
        assertThat(bucket.list("index/")).hasSize(1);
    }

    @Test
    void aBackupFromTheFutureIsNoBaseForTheReplacementOfADamagedOne() throws IOException {
        Instant present = bucket.now;
        bucket.now = present.plus(Duration.ofDays(1));
        backUp();
        objectsOfNewest().stream().limit(1).forEach(pack -> bucket.objects.get(pack)[50] ^= 1);
        bucket.now = present;
        backUp();
        try (BackupRepository repository = repository()) {
            repository.markDamaged(repository.backups().getLast());
        }

        backUp();

        assertRestores(1, content());
    }

    @Test
    void aDeletionThatIsRefusedAfterTheLockIsReportedAndStopsNoOther() throws IOException {
        lock = Optional.of(new S3Bucket.ObjectLock(S3Bucket.LockMode.Compliance, "4h"));
        for (int hour = 0; hour < 3; hour++) {
            backUp();
        }
        String held = bucket.list("index/").get(1).key();
        bucket.locks.put(held, Instant.MAX);
        prune(1);

        bucket.now = bucket.now.plus(Duration.ofDays(1));

        assertThatThrownBy(() -> prune(1))
                .hasMessageContaining(held + ", although its lock has ended");
        assertThat(bucket.list("index/")).hasSize(2);
        assertRestores(1, content());
    }

    @Test
    void pruningControlArchivesReadsFewIndexesHoweverManyALockKeeps() throws IOException {
        lock = Optional.of(new S3Bucket.ObjectLock(S3Bucket.LockMode.Compliance, "160h"));
        for (int hour = 0; hour < 210; hour++) {
            storeArchive(hour < 2 ? 100 : 1, 0);
        }
        // A copy of the bucket has the indexes long after their data.
        for (ObjectStore.Item index : bucket.list("index/")) {
            bucket.put(
                    index.key(),
                    Files.write(directory.resolve("copy"), bucket.objects.remove(index.key())),
                    Optional.empty());
        }

        try (BackupRepository repository = repository()) {
            repository.pruneUnshared(new Retention(1, 0, 0, 0, "1000h"), Optional.empty());

            assertThat(bucket.reads).hasValueLessThanOrEqualTo(51);
            assertThat(bucket.list("index/"))
                    .hasSizeBetween(162, 202)
                    .hasSameSizeAs(bucket.list("data/"));
            assertThat(ControlArchives.download(repository, repository.backups().getLast()))
                    .as("the last archive before a loss of state")
                    .hasSize(100);
        }
    }

    @Test
    void pruningSparesTheLastArchiveBeforeARestore() throws IOException {
        for (int hour = 0; hour < 6; hour++) {
            storeArchive(100 + hour, hour < 2 ? 0 : 7);
        }

        try (BackupRepository repository = repository()) {
            repository.pruneUnshared(new Retention(1, 0, 0, 0, "1000h"), Optional.empty());

            assertThat(ControlArchives.download(repository, repository.backups().getLast()))
                    .hasSize(101);
        }
    }

    private void storeArchive(int bytes, long epoch) throws IOException {
        bucket.now = bucket.now.plusSeconds(3600);
        try (BackupRepository repository = repository()) {
            ControlArchives.upload(
                    repository, out -> out.write(new byte[bytes]), epoch, bucket.now);
        }
    }

    @Test
    void anOrphanExpiresOnlyWhenBothClocksAndItsLockAgree() throws IOException {
        backUp();
        Instant deleted = bucket.now.plus(Duration.ofDays(5));
        Instant late = deleted.plus(Duration.ofDays(400));
        assertThat(expired(deleted, late)).as("only this node's clock has advanced").isEmpty();

        bucket.now = deleted;
        try (var control =
                new BackupRepository(
                        bucket,
                        access().forFolder("control"),
                        "control",
                        directory.resolve("scratch"),
                        deleted,
                        () -> true)) {
            ControlArchives.upload(control, out -> out.write(1), 0, deleted);
        }
        assertThat(expired(deleted, deleted.plusSeconds(60))).as("it was just deleted").isEmpty();
        assertThat(expired(deleted, late)).containsExactly(FOLDER);
        lock = Optional.of(new S3Bucket.ObjectLock(S3Bucket.LockMode.Compliance, "500d"));
        assertThat(expired(deleted, late)).isEmpty();
    }

    private List<String> expired(Instant orphanedSince, Instant now) throws IOException {
        var status =
                new VolumeBackup.Status(
                        "a", StoreFixture.GROUP.toString(), List.of(), Optional.of(orphanedSince));
        return OrphanedBackups.expired(
                List.of(new VolumeBackup("a", status)),
                BackupRepository.Indexes.in(bucket, "", access()::forFolder).backups(),
                Duration.ofDays(1),
                access().s3(),
                now);
    }

    @Test
    void theMarkerIsLockedLikeABackup() throws IOException {
        lock = Optional.of(new S3Bucket.ObjectLock(S3Bucket.LockMode.Compliance, "4h"));

        OwnerMarker.check(
                bucket,
                access(),
                Optional.of(new FederationUid("first")),
                directory.resolve("marker"),
                bucket.now);

        assertThat(bucket.delete(bucket.list("owner.json").getFirst())).isFalse();
    }

    @Test
    void aPrefixTakesOneFederationAndOneKey() throws IOException {
        Optional<FederationUid> first = Optional.of(new FederationUid("first"));
        var otherKey = new BucketAccess(access().s3(), "", "", "x".repeat(32));
        Path scratch = directory.resolve("marker");
        OwnerMarker.check(bucket, access(), first, scratch, bucket.now);
        backUp();
        IntStream.rangeClosed(0, ObjectStore.MAX_LISTED)
                .forEach(i -> bucket.objects.put("owner.json" + i, new byte[0]));

        OwnerMarker.check(bucket, access(), Optional.empty(), scratch, bucket.now);
        assertThatThrownBy(() ->
                        OwnerMarker.check(
                                bucket,
                                access(),
                                Optional.of(new FederationUid("second")),
                                scratch,
                                bucket.now))
                .hasMessageContaining("belongs to the federation first");
        assertThatThrownBy(() -> OwnerMarker.check(bucket, otherKey, first, scratch, bucket.now))
                .hasMessageContaining("have another key");
        bucket.objects.put("owner.json", new byte[] {1});
        assertThatThrownBy(() -> OwnerMarker.check(bucket, access(), first, scratch, bucket.now))
                .hasMessageContaining("owner.json was altered");
        bucket.objects.remove("owner.json");
        assertThatThrownBy(() -> OwnerMarker.check(bucket, otherKey, first, scratch, bucket.now))
                .hasMessageContaining("have another key");
        OwnerMarker.check(bucket, access(), first, scratch, bucket.now);
        assertThat(bucket.objects).containsKey("owner.json");
    }

    private BucketAccess access() {
        return new BucketAccess(
                new S3Bucket("", "", "bucket", "", "", lock), "", "", "k".repeat(32));
    }

    private BackupRepository repository() throws IOException {
        return new BackupRepository(
                bucket,
                access().forFolder(FOLDER),
                FOLDER,
                directory.resolve("scratch"),
                bucket.now,
                () -> true);
    }

    /** Takes a snapshot an hour after the last. */
    private GenerationManifest snapshot() {
        bucket.now = bucket.now.plusSeconds(3600);
        var id = new GenerationId(StoreFixture.EPOCH, new Generation(++generation));
        source.store.retain(
                new Retention(
                        1 + (int) generation % 2, 0, 0)); // Every other base comes from the bucket.
        try (StagedGeneration staged =
                source.store.stageSnapshot(
                        id, Map.of("data", source.volume), WritePause.stoppedAt(bucket.now))) {
            staged.commit();
            return staged.manifest();
        }
    }

    private Optional<BackupStatus.Damage> backUp() throws IOException {
        return upload(snapshot());
    }

    private Optional<BackupStatus.Damage> upload(GenerationManifest manifest) throws IOException {
        try (BackupRepository repository = repository()) {
            return GenerationUpload.run(repository, source.store, manifest);
        }
    }

    private void prune(int latest) throws IOException {
        try (BackupRepository repository = repository()) {
            repository.prune(new Retention(latest, 0, 0), Optional.empty());
        }
    }

    private List<String> objectsOfNewest() throws IOException {
        try (BackupRepository repository = repository()) {
            BackupIndex index = repository.index(repository.backups().getFirst());
            return Stream.of(
                            index.packs().stream().map(BackupIndex.Pack::name).toList(),
                            index.content(),
                            index.extents())
                    .flatMap(List::stream)
                    .map(name -> "data/" + FOLDER + "/" + name)
                    .toList();
        }
    }

    private void overwrite(int... pages) throws IOException {
        try (var file = new RandomAccessFile(source.volume.resolve("table").toFile(), "rw")) {
            for (int page : pages) {
                file.seek((long) page * PAGE);
                file.write(StoreFixture.randomBytes(PAGE, 1000 * (generation + 1) + page));
            }
        }
    }

    private GenerationStore newStore() throws IOException {
        return GenerationStore.open(
                StoreFixture.GROUP, Files.createTempDirectory(directory, "store"));
    }

    private void assertRestores(int age, Map<String, HashCode> expected) throws IOException {
        GenerationStore target = newStore();
        try (BackupRepository repository = repository()) {
            GenerationDownload.verify(repository, repository.backups().get(age));
            GenerationDownload.into(target, repository, repository.backups().get(age));
        }
        source.restoreFrom(target);
        assertThat(contentOf(source.restored)).isEqualTo(expected);
    }

    private Map<String, HashCode> content() throws IOException {
        return contentOf(source.volume);
    }

    private static Map<String, HashCode> contentOf(Path volume) throws IOException {
        Map<String, HashCode> content = new TreeMap<>();
        for (String name : StoreFixture.names(volume)) {
            content.put(name, Hashing.sha256().hashBytes(Files.readAllBytes(volume.resolve(name))));
        }
        return content;
    }
}

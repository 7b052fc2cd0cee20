package dev.portolan.control.store.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.control.store.log.LeadershipNotifier;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tests Secret encryption and key rotation. Three nodes with their own key files share one store;
 * node "a" leads.
 *
 * <p>The envelope is a Secret's stored, encrypted form. It must hide annotations, into which tools
 * copy the data, and must not be smaller than the Secret, because storage quotas count its size.
 */
class SecretEncryptionTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final ResourceKey DB =
            new ResourceKey(ResourceType.SECRETS, Namespace.of("shop"), "db");

    @TempDir private Path directory;
    private final InMemoryStore rawStore = new InMemoryStore();
    private final SecretKeyset firstKeyset = SecretKeyset.generate();
    private final SecretKeyset rotatedKeyset = firstKeyset.withNewKey();
    private final Map<String, SecretCipher> ciphers = new HashMap<>();
    private final Map<String, KeyRotation> loops = new HashMap<>();

    @AfterEach
    void close() {
        rawStore.close();
    }

    @Test
    void hidesDataAndAnnotationsFromTheVeryFirstSecret() throws IOException {
        install(firstKeyset, "a");

        assertThat(create("hunter2").content()).isEqualTo(secret("hunter2"));

        assertThat(envelope().content().toJson()).doesNotContain("hunter2", "password");
        assertThat(envelope().content().labels()).containsEntry("app", "db");
        assertThat(
                        store("a")
                                .list(ResourceType.SECRETS, Namespace.NONE, ReadConsistency.LOCAL)
                                .items())
                .extracting(StoredObject::content)
                .containsExactly(secret("hunter2"));
    }

    @Test
    void hidesTheTemplateOfAFederatedSecret() throws IOException {
        install(firstKeyset, "a");
        var key =
                new ResourceKey(
                        new ResourceType("types.kubefed.io", "federatedsecrets"),
                        DB.namespace(),
                        "db");
        Document federated =
                Document.empty()
                        .edit(root ->
                                root.withObject("/spec/template/data").put("password", "hunter2"));

        store("a").write(Write.create(key, federated));

        assertThat(rawStore.get(key, ReadConsistency.LOCAL).orElseThrow().content().toJson())
                .doesNotContain("hunter2");
        assertThat(store("a").get(key, ReadConsistency.LOCAL).orElseThrow().content().at("spec"))
                .isEqualTo(federated.at("spec"));
    }

    @Test
    void keepsTheRevisionOfAnUnchangedSecret() throws IOException {
        install(firstKeyset, "a");
        Revision created = create("same").revision();

        store("a").write(Write.update(DB, secret("same"), created));

        assertThat(envelope().revision()).isEqualTo(created);
    }

    @Test
    void fitsASecretOfOneMebibyteIntoALogEntry() throws IOException {
        install(firstKeyset, "a");
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);

        store("a")
                .write(
                        Write.create(
                                DB,
                                Document.empty()
                                        .edit(root ->
                                                root.putObject("data")
                                                        .put(
                                                                "v",
                                                                Base64.getEncoder()
                                                                        .encodeToString(value)))));

        assertThat(envelope().content().toBytes().length).isLessThan(1_450_000);
    }

    @Test
    void storesARepetitiveSecretAtItsFullSize() throws IOException {
        install(firstKeyset, "a");

        Document secret = create("A".repeat(100_000)).content();

        assertThat(secret.text("data", "password")).hasSize(100_000);
        assertThat(envelope().content().toBytes().length).isGreaterThan(secret.toBytes().length);
    }

    @Test
    void usesAKeyOnlyOnceEveryNodeHoldsIt() throws IOException {
        create("old");
        for (SecretKeyset next : List.of(firstKeyset, rotatedKeyset)) {
            Optional<String> before = SecretCipher.keyOf(envelope());
            install(next, "a", "b");
            runRotationStep();
            store("a").write(Write.update(DB, secret(next.primary()), envelope().revision()));
            assertThat(SecretCipher.keyOf(envelope())).isEqualTo(before);

            install(next, "c");
            runRotationStep();
            assertThat(SecretCipher.keyOf(envelope())).contains(next.primary());
            assertThat(store("c").get(DB, ReadConsistency.LOCAL).orElseThrow().content())
                    .isEqualTo(secret(next.primary()));
        }
    }

    @Test
    void aNodeWithoutTheKeyNeverWritesInClear() throws IOException {
        install(firstKeyset, "a");
        create("one");

        assertThatThrownBy(() ->
                        store("b").write(Write.update(DB, secret("two"), envelope().revision())))
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll(
                        firstKeyset.primary(), directory.resolve("b") + " does not exist");
    }

    @Test
    void refusesACiphertextUnderAnotherName() throws IOException {
        install(firstKeyset, "a");
        create("one");
        var stolen = new ResourceKey(ResourceType.SECRETS, Namespace.of("thief"), "db");
        rawStore.write(Write.create(stolen, Document.parse(envelope().content().toBytes())));

        assertThatThrownBy(() -> store("a").get(stolen, ReadConsistency.LOCAL))
                .hasMessageContaining("does not decrypt");
    }

    @Test
    void expiresAWatchOfVersionsWhoseKeyWasRemoved() throws Exception {
        install(firstKeyset, "a");
        rawStore.write(
                Write.create(
                        DB,
                        cipher("a")
                                .encrypt(DB, secret("one"), Optional.of(firstKeyset.primary()))));
        install(rotatedKeyset.without(firstKeyset.primary()), "b");
        var closed = new CompletableFuture<StoreException>();

        store("b")
                .watch(
                        List.of(),
                        Namespace.NONE,
                        Revision.ZERO,
                        new WatchListener() {
                            @Override
                            public void onEvents(List<WatchEvent> events) {
                                closed.completeExceptionally(new AssertionError(events));
                            }

                            @Override
                            public void onClosed(StoreException reason) {
                                closed.complete(reason);
                            }
                        });

        assertThat(closed.get(30, TimeUnit.SECONDS).reason())
                .isEqualTo(StoreException.Reason.EXPIRED);
    }

    @Test
    void keepsItsKeysWhenTheFileIsDamaged() throws IOException {
        install(firstKeyset, "a");
        create("one");
        Files.writeString(directory.resolve("a"), firstKeyset.toJson().substring(0, 100));

        assertThatThrownBy(cipher("a")::reload)
                .hasMessageContaining("is not a Tink JSON keyset")
                .hasNoCause();
        cipher("a").requireReadable(List.of(envelope()));
    }

    @Test
    void theIndexOfKeysFollowsRewritesAndDeletions() throws IOException {
        var index = new SecretKeyIndex();
        Revision plain =
                ((WriteOutcome.Written) rawStore.write(Write.create(DB, secret("one"))))
                        .singleObject()
                        .revision();
        index.update(rawStore.state());
        assertThat(index.notEncryptedWith(firstKeyset.primary())).containsExactly(DB);

        install(firstKeyset, "a");
        rawStore.write(
                Write.update(
                        DB,
                        cipher("a").encrypt(DB, secret("one"), Optional.of(firstKeyset.primary())),
                        plain));
        index.update(rawStore.state());
        assertThat(index.keys()).containsExactly(firstKeyset.primary());
        assertThat(index.notEncryptedWith(firstKeyset.primary())).isEmpty();

        rawStore.write(Write.delete(DB, envelope().revision()));
        index.update(rawStore.state());
        assertThat(index.keys()).isEmpty();
    }

    private void install(SecretKeyset keyset, String... nodes) throws IOException {
        for (String node : nodes) {
            Files.writeString(directory.resolve(node), keyset.toJson());
        }
    }

    private void runRotationStep() {
        for (String node : NODES.reversed()) {
            loops.computeIfAbsent(
                            node,
                            _ ->
                                    new KeyRotation(
                                            rawStore,
                                            rawStore::state,
                                            cipher(node),
                                            new NodeName(node),
                                            () -> NODES,
                                            node.equals("a")
                                                    ? Leadership.always(new Term(1))
                                                    : new LeadershipNotifier(),
                                            InstantSource.system()))
                    .step();
        }
    }

    private SecretCipher cipher(String node) {
        return ciphers.computeIfAbsent(
                node,
                _ -> new SecretCipher(Optional.of(KeyFile.plaintext(directory.resolve(node)))));
    }

    private ResourceStore store(String node) {
        return new EncryptingStore(rawStore, cipher(node));
    }

    private StoredObject create(String value) {
        return ((WriteOutcome.Written) store("a").write(Write.create(DB, secret(value))))
                .singleObject();
    }

    private StoredObject envelope() {
        return rawStore.get(DB, ReadConsistency.LOCAL).orElseThrow();
    }

    private static Document secret(String value) {
        return Document.parse(
                """
                {"kind": "Secret", "data": {"password": "%1$s"}, "metadata": {
                  "name": "db", "labels": {"app": "db"}, "annotations": {"kapp.k14s.io/original": "%1$s"}}}
                """
                        .formatted(value));
    }
}

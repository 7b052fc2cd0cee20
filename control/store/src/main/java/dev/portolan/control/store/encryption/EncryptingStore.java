package dev.portolan.control.store.encryption;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A store that encrypts Secrets on the way in and decrypts them on the way out. Thread-safe.
 *
 * <p>If a key is missing, the call fails with {@code UNAVAILABLE}; a Secret is never skipped, since
 * members would then lose it. Reads of the history fail with {@code EXPIRED} instead, so that
 * clients list again after an old key was removed.
 */
public final class EncryptingStore implements ResourceStore {
    private final ResourceStore delegate;
    private final SecretCipher cipher;

    public EncryptingStore(ResourceStore delegate, SecretCipher cipher) {
        this.delegate = delegate;
        this.cipher = cipher;
    }

    @Override
    public Revision revision() {
        return delegate.revision();
    }

    @Override
    public List<ResourceType> types() {
        return delegate.types();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        return delegate.get(key, level)
                .map(object -> decrypt(object, StoreException.Reason.UNAVAILABLE));
    }

    @Override
    public ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level) {
        return decrypt(
                type, delegate.list(type, namespace, level), StoreException.Reason.UNAVAILABLE);
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        return decrypt(
                type, delegate.listAt(type, namespace, revision), StoreException.Reason.EXPIRED);
    }

    @Override
    public WriteOutcome write(List<Write> transaction) {
        if (transaction.stream().noneMatch(write -> isSecret(write.key()))) {
            return delegate.write(transaction);
        }
        return switch (delegate.write(transaction.stream().map(this::encrypt).toList())) {
            case WriteOutcome.Written(var revision, var objects) ->
                    new WriteOutcome.Written(
                            revision,
                            objects.stream()
                                    .map(object -> decrypt(object, StoreException.Reason.AMBIGUOUS))
                                    .toList());
            case WriteOutcome.AlreadyExists(var existing) ->
                    new WriteOutcome.AlreadyExists(
                            decrypt(existing, StoreException.Reason.UNAVAILABLE));
            case WriteOutcome.Conflict(var actual, var expected) ->
                    new WriteOutcome.Conflict(
                            decrypt(actual, StoreException.Reason.UNAVAILABLE), expected);
            case WriteOutcome.NotFound notFound -> notFound;
        };
    }

    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        if (!types.isEmpty() && types.stream().noneMatch(ResourceType::holdsSecrets)) {
            return delegate.watch(types, namespace, from, listener);
        }
        var decrypting = new DecryptingListener(listener);
        Subscription subscription = delegate.watch(types, namespace, from, decrypting);
        var _ = decrypting.failed.thenRun(subscription::close);
        return subscription;
    }

    private Write encrypt(Write write) {
        if (!isSecret(write.key())) {
            return write;
        }
        return switch (write) {
            case Write.Create(var key, var content, var parents) ->
                    new Write.Create(key, encrypt(key, content), parents);
            case Write.Update(var key, var content, var expected) ->
                    new Write.Update(key, encrypt(key, content), expected);
            case Write.Delete delete -> delete;
        };
    }

    /** Reuses the stored ciphertext of an unchanged Secret, so that it keeps its revision. */
    private Document encrypt(ResourceKey key, Document secret) {
        Optional<String> keyId = activeKey();
        try {
            return delegate.get(key, new ReadConsistency.NotOlderThan(delegate.revision()))
                    .filter(current ->
                            SecretCipher.keyOf(current).equals(keyId)
                                    && cipher.decrypt(current).content().isSameJson(secret))
                    .map(StoredObject::content)
                    .orElseGet(() -> cipher.encrypt(key, secret, keyId));
        } catch (EncryptionException e) {
            throw new StoreException(
                    StoreException.Reason.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the ID of the key that all nodes have agreed to encrypt with, or empty for plaintext.
     * Until they agree, a Secret uses the same key as the stored ones or, if none is stored, the
     * primary key of this node's key file. The read is linearizable, because a lagging node could
     * otherwise write plaintext or use a retired key.
     */
    private Optional<String> activeKey() {
        return delegate.get(EncryptionStatus.KEY, ReadConsistency.LINEARIZABLE)
                .flatMap(status -> EncryptionStatus.of(status.content()).active())
                .or(() -> {
                    var level = new ReadConsistency.NotOlderThan(delegate.revision());
                    List<StoredObject> secrets =
                            SecretCipher.listSecrets(
                                    type -> delegate.list(type, Namespace.NONE, level).items());
                    return secrets.isEmpty()
                            ? cipher.keyset().map(SecretKeyset::primary)
                            : SecretCipher.keyOf(secrets.getFirst());
                });
    }

    private ResourceList decrypt(
            ResourceType type, ResourceList list, StoreException.Reason onFailure) {
        return type.holdsSecrets()
                ? new ResourceList(
                        list.revision(),
                        list.items().stream().map(object -> decrypt(object, onFailure)).toList())
                : list;
    }

    private StoredObject decrypt(StoredObject object, StoreException.Reason onFailure) {
        try {
            return cipher.decrypt(object);
        } catch (EncryptionException e) {
            throw new StoreException(onFailure, String.valueOf(e.getMessage()), e);
        }
    }

    private static boolean isSecret(ResourceKey key) {
        return key.type().holdsSecrets();
    }

    private final class DecryptingListener implements WatchListener {
        private final WatchListener listener;
        private final CompletableFuture<Void> failed = new CompletableFuture<>();

        DecryptingListener(WatchListener listener) {
            this.listener = listener;
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            if (failed.isDone()) {
                return;
            }
            List<WatchEvent> decrypted;
            try {
                decrypted = events.stream().map(this::decryptEvent).toList();
            } catch (StoreException e) {
                failed.complete(null);
                listener.onClosed(e);
                return;
            }
            listener.onEvents(decrypted);
        }

        @Override
        public void onClosed(StoreException reason) {
            if (!failed.isDone()) {
                listener.onClosed(reason);
            }
        }

        private WatchEvent decryptEvent(WatchEvent event) {
            return isSecret(event.object().key())
                    ? new WatchEvent(
                            event.type(),
                            event.revision(),
                            decrypt(event.object(), StoreException.Reason.EXPIRED),
                            event.previous()
                                    .map(previous ->
                                            decrypt(previous, StoreException.Reason.EXPIRED)))
                    : event;
        }
    }
}

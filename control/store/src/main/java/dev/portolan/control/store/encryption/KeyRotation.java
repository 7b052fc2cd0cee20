package dev.portolan.control.store.encryption;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Rotates encryption keys on a running cluster. Every node rereads its key file and reports its
 * keys in {@link EncryptionStatus}. The leader activates a key that all nodes hold, and rewrites
 * the Secrets that use another key or none. All writes are conditional, so that a deposed leader
 * does no harm. Not thread-safe.
 */
public final class KeyRotation {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRotation.class);

    private static final int REWRITES_PER_STEP = 200;

    private final ResourceStore rawStore;
    private final Supplier<StoreState> rawState;
    private final SecretCipher cipher;
    private final NodeName self;
    private final Supplier<List<String>> nodes;
    private final Leadership leadership;
    private final InstantSource clock;
    private final SecretKeyIndex index = new SecretKeyIndex();

    /**
     * @param rawStore the store below the encryption layer, which holds each Secret in its
     *     encrypted form (envelope)
     * @param rawState this node's current state of that store
     * @param nodes the names of all nodes of the control cluster
     */
    public KeyRotation(
            ResourceStore rawStore,
            Supplier<StoreState> rawState,
            SecretCipher cipher,
            NodeName self,
            Supplier<List<String>> nodes,
            Leadership leadership,
            InstantSource clock) {
        this.rawStore = rawStore;
        this.rawState = rawState;
        this.cipher = cipher;
        this.self = self;
        this.nodes = nodes;
        this.leadership = leadership;
        this.clock = clock;
    }

    /**
     * Rereads the key file and, on the leader, rewrites up to 200 Secrets.
     *
     * @throws EncryptionException if the file lacks the active key, or a Secret cannot be rewritten
     */
    public void step() {
        cipher.reload();
        if (!rawStore.revision().isAfter(Revision.ZERO)) {
            return;
        }
        Optional<SecretKeyset> keyset = cipher.keyset();
        Optional<StoredObject> object = rawStore.getLocal(EncryptionStatus.KEY);
        if (object.isEmpty() && keyset.isEmpty()) {
            return;
        }
        Document configMap = object.map(StoredObject::content).orElseGet(this::newConfigMap);
        EncryptionStatus before = EncryptionStatus.of(configMap);
        List<String> localKeys =
                keyset.map(keys -> List.copyOf(keys.ciphers().keySet())).orElse(List.of());
        EncryptionStatus after = before.withReport(self.value(), localKeys);
        StoreState state = rawState.get();
        boolean leads = leadership.leaderTerm().isPresent() && keyset.isPresent();
        if (leads) {
            index.update(state);
            after = after.advance(keyset.orElseThrow(), nodes.get(), index.keys());
        }
        if (!after.equals(before) && !publish(object, after.writeTo(configMap))) {
            return;
        }
        if (after.active().isPresent()) {
            String active = after.active().get();
            if (!localKeys.contains(active)) {
                throw new EncryptionException(
                        "on "
                                + self
                                + ", the key file lacks the active key "
                                + active
                                + "; copy it from another node before this one restarts");
            }
            if (leads) {
                rewrite(state, active);
            }
        }
    }

    /** Returns false if another node wrote first; the next step tries again. */
    private boolean publish(Optional<StoredObject> current, Document configMap) {
        Write write = Write.createOrUpdate(EncryptionStatus.KEY, configMap, current);
        return rawStore.write(write) instanceof WriteOutcome.Written;
    }

    /**
     * Rewrites outdated Secrets. One that is refused does not hold up the others, and is reported
     * at the end.
     */
    private void rewrite(StoreState state, String active) {
        int rewritten = 0;
        EncryptionException failure = null;
        for (ResourceKey name : index.notEncryptedWith(active)) {
            if (rewritten == REWRITES_PER_STEP
                    || Thread.currentThread().isInterrupted()
                    || leadership.leaderTerm().isEmpty()) {
                break;
            }
            StoredObject secret = state.get(name).orElseThrow();
            try {
                Document envelope =
                        cipher.encrypt(
                                secret.key(),
                                cipher.decrypt(secret).content(),
                                Optional.of(active));
                if (rawStore.write(Write.replace(secret, envelope))
                        instanceof WriteOutcome.Written) {
                    rewritten++;
                }
            } catch (StoreException | EncryptionException e) {
                failure =
                        new EncryptionException(
                                "cannot rewrite " + secret.key() + ": " + e.getMessage(), e);
            }
        }
        if (rewritten > 0) {
            LOG.info("event=secrets-reencrypted key={} count={}", active, rewritten);
        }
        if (failure != null) {
            throw failure;
        }
    }

    private Document newConfigMap() {
        ObjectNode root =
                ObjectSkeleton.of("v1", "ConfigMap", Namespace.SYSTEM, EncryptionStatus.KEY.name());
        root.withObjectProperty("metadata")
                .put("uid", UUID.randomUUID().toString())
                .put(
                        "creationTimestamp",
                        clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        return Document.wrap(root);
    }
}

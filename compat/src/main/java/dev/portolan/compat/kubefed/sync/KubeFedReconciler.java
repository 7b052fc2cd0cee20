package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.compat.kubefed.FederatedType;
import dev.portolan.compat.kubefed.KubeFedCluster;
import dev.portolan.compat.kubefed.KubeFedTranslator;
import dev.portolan.compat.kubefed.Translation;
import dev.portolan.interpreters.patch.JsonEquality;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Brings the translated objects and the status of one KubeFed object up to date. Idempotent and
 * thread-safe; calls block.
 */
public final class KubeFedReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(KubeFedReconciler.class);

    /** The identity that finishes deletions. All other writes are made as the author. */
    static final UserIdentity IDENTITY = UserIdentity.TRANSLATOR;

    /**
     * The status field that spares a write while nothing has changed. A comparison is not enough,
     * because mutating webhooks change what is stored.
     */
    static final String DIGEST = "translationDigest";

    private final ResourceStore store;
    private final Supplier<KindRegistry> kinds;
    private final ObjectClient client;
    private final RbacAuthorizer rbac;
    private final EventSink events;
    private final InstantSource clock;

    /** The next step for an object. */
    public enum Outcome {
        /** Reconcile again when an object that was read changes. */
        DONE,
        /** Reconcile again once the scheduler and the members have had time to react. */
        WRITTEN,
        /** Reconcile again after a backoff. */
        FAILED
    }

    public KubeFedReconciler(
            ResourceStore store,
            Supplier<KindRegistry> kinds,
            ObjectClient.Transport transport,
            EventSink events,
            InstantSource clock) {
        this.store = store;
        this.kinds = kinds;
        this.client = new ObjectClient(transport, false);
        this.rbac = RbacAuthorizer.backedBy(store);
        this.events = events;
        this.clock = clock;
    }

    /** Returns true for the types that are translated. */
    public static boolean handles(ResourceType type) {
        return Ownership.needsFinalizer(type)
                || type.equals(KubeFedNames.TYPE_CONFIGS)
                || type.equals(KubeFedNames.PREFERENCES)
                || type.equals(KubeFedNames.CONFIGS);
    }

    /**
     * Reconciles an object of a type that this class {@link #handles}.
     *
     * @param isSettled false if the last call returned {@link Outcome#WRITTEN} only a moment ago
     * @param reads receives the key of each other object before it is read; a key without a name
     *     stands for a whole type
     */
    public Outcome reconcile(ResourceKey key, boolean isSettled, Consumer<ResourceKey> reads) {
        Optional<StoredObject> found = store.getLocal(key);
        if (found.isEmpty()) {
            return Outcome.DONE;
        }
        StoredObject object = found.get();
        if (Ownership.needsFinalizer(key.type())
                && ObjectFields.isTerminating(object.content())
                && !Ownership.hasFinalizer(object.content(), Ownership.FINALIZER)) {
            return Outcome.DONE; // Admission has checked only what it owned when it was deleted.
        }
        var context = new StoreContext(store, reads, Map.of());
        var natives = new NativeObjects(object.content(), context, kinds.get(), client);
        if (key.type().equals(KubeFedNames.CLUSTERS)) {
            return reconcileCluster(object, context, natives);
        }
        if (key.type().equals(KubeFedNames.TYPE_CONFIGS)) {
            return reconcileType(object, context, natives);
        }
        return key.type().group().equals(KubeFedNames.TYPES_GROUP)
                ? reconcileFederated(
                        object, new FederatedSync(object.content(), context, natives, isSettled))
                : Outcome.DONE;
    }

    private Outcome reconcileFederated(StoredObject object, FederatedSync sync) {
        boolean isTerminating = ObjectFields.isTerminating(object.content());
        if (isTerminating && Ownership.hasFinalizer(object.content(), "orphan")) {
            // The garbage collector first detaches the translated objects, which then stay.
            return Outcome.DONE;
        }
        FederatedSync.Result result = sync.run();
        if (isTerminating && result.step() == FederatedSync.Step.REMOVED) {
            return release(object);
        }
        writeStatus(
                object,
                result.propagation().toStatus(object.content(), result.digest(), clock.instant()));
        return switch (result.step()) {
            case UNCHANGED, REMOVED -> Outcome.DONE;
            case WRITTEN -> {
                LOG.info("event=kubefed-translated object=\"{}\"", object.key());
                yield Outcome.WRITTEN;
            }
            case REFUSED -> refused(object, result.propagation().message());
        };
    }

    private Outcome reconcileCluster(
            StoredObject object, StoreContext context, NativeObjects natives) {
        Document cluster = object.content();
        if (ObjectFields.isTerminating(cluster)) {
            natives.deleteAll(IDENTITY);
            return natives.owned().isEmpty() ? release(object) : Outcome.DONE;
        }
        Translation translation = KubeFedTranslator.translate(cluster, context);
        Optional<String> failure = translation.failure().map(Translation.Problem::toString);
        Optional<String> conflict = natives.conflict(translation);
        Optional<StoredObject> member =
                context.stored(ResourceKey.of(ResourceType.MEMBER_CLUSTERS, cluster.name()));
        if (conflict.isPresent()) {
            // A member that has joined in another way serves as this cluster.
            failure = conflict.filter(_ -> member.isEmpty());
        } else if (failure.isEmpty()
                && !natives.digest(translation).equals(cluster.text("status", DIGEST))) {
            failure =
                    attempt(() -> {
                        UserIdentity author = Authorship.of(cluster);
                        ResourceKey token = KubeFedCluster.tokenKey(cluster);
                        rbac.require(
                                author,
                                AccessRequest.Resource.of("get", token.type(), token.namespace())
                                        .withName(token.name()));
                        natives.write(translation.objects(), author);
                    });
        }
        ObjectNode status =
                KubeFedClusterStatus.of(
                        cluster,
                        member.map(stored -> MemberCluster.read(stored.content())),
                        failure,
                        clock.instant());
        if (failure.isEmpty() && conflict.isEmpty()) {
            status.put(DIGEST, natives.digest(translation));
        }
        writeStatus(object, status);
        return failure.map(message -> refused(object, message)).orElse(Outcome.DONE);
    }

    /** The definition is never changed or deleted, since it may come from {@code kubefedctl}. */
    private Outcome reconcileType(
            StoredObject object, StoreContext context, NativeObjects natives) {
        Document config = object.content();
        context.watch(ResourceType.CUSTOM_RESOURCE_DEFINITIONS);
        Translation translation = KubeFedTranslator.translate(config, context);
        boolean isInEffect = config.namespace().equals(KubeFedNames.SYSTEM_NAMESPACE);
        Optional<String> failure =
                translation
                        .failure()
                        .map(Translation.Problem::toString)
                        .or(() ->
                                isInEffect
                                        ? attempt(() ->
                                                natives.createMissing(
                                                        translation.objects(),
                                                        Authorship.of(config)))
                                        : Optional.empty());
        boolean isRunning = isInEffect && failure.isEmpty() && isRunning(config);
        ObjectNode status =
                ResponseJson.newObject()
                        .put("propagationController", isRunning ? "Running" : "NotRunning")
                        .put("statusController", "NotRunning");
        writeStatus(object, status.set("observedGeneration", config.at("metadata", "generation")));
        return failure.map(message -> refused(object, message)).orElse(Outcome.DONE);
    }

    private boolean isRunning(Document config) {
        FederatedType type = FederatedType.read(config);
        String federatedVersion =
                KubeFedNames.TYPES_GROUP + "/" + config.text("spec", "federatedType", "version");
        return type.enabled()
                && kinds.get().byKind(type.apiVersion(), type.kind()).isPresent()
                && kinds.get()
                        .byKind(federatedVersion, config.text("spec", "federatedType", "kind"))
                        .isPresent();
    }

    private static Optional<String> attempt(Runnable writes) {
        try {
            writes.run();
            return Optional.empty();
        } catch (ApiException e) {
            return Optional.of(reasonOf(e));
        }
    }

    /** Returns the message of a refusal, and rethrows a lost race, which is no news for users. */
    static String reasonOf(ApiException refusal) {
        if (refusal.status().code() == 409) {
            throw refusal;
        }
        return refusal.status().message();
    }

    private Outcome release(StoredObject object) {
        if (Ownership.hasFinalizer(object.content(), Ownership.FINALIZER)) {
            ArrayNode finalizers = object.content().at("metadata", "finalizers").deepCopy();
            ObjectNode patch = ResponseJson.newObject();
            patch.putObject("metadata")
                    .set(
                            "finalizers",
                            finalizers.removeIf(
                                    entry -> entry.asText().equals(Ownership.FINALIZER)));
            var _ =
                    client.patch(
                            IDENTITY,
                            kinds.get()
                                    .byType(object.key().type())
                                    .orElseThrow(ApiErrors::pathNotFound),
                            object,
                            patch);
        }
        return Outcome.DONE;
    }

    private Outcome refused(StoredObject object, String message) {
        // A message may quote the object, and more users can read events than Secrets.
        events.record(
                object,
                EventSink.Severity.Warning,
                "TranslationRefused",
                object.key().type().holdsSecrets() ? "see the condition Propagation" : message);
        return Outcome.FAILED;
    }

    /** A conflict needs no retry, because the other write queues the object again. */
    private void writeStatus(StoredObject object, ObjectNode status) {
        if (!JsonEquality.equal(status, object.content().at("status"))) {
            store.write(Write.status(object, status));
        }
    }
}

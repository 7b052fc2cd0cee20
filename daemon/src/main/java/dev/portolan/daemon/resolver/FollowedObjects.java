package dev.portolan.daemon.resolver;

import dev.portolan.api.grpc.v1.FollowRequest;
import dev.portolan.api.grpc.v1.FollowResponse;
import dev.portolan.api.grpc.v1.ObjectChange;
import dev.portolan.api.grpc.v1.ObjectType;
import dev.portolan.api.grpc.v1.ReplicaServiceGrpcClient;
import dev.portolan.daemon.client.ClientException;
import dev.portolan.daemon.client.GrpcCaller;
import dev.portolan.discovery.CatalogBuilder;
import dev.portolan.dns.catalog.CatalogObjects;
import dev.portolan.dns.catalog.KeptCatalog;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The source of a standalone resolver's service catalog: objects streamed from a control node by the gRPC method {@code Follow}. The last catalog is saved on disk, so the resolver can start while the control cluster is unreachable.
 * 
 * <p>Must be used from one thread. Background threads receive the stream and deliver its changes.
 */
public final class FollowedObjects implements CatalogObjects, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedObjects.class);
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final FollowRequest REQUEST =
            FollowRequest.newBuilder()
                    .addAllTypes(
                            CatalogBuilder.TYPES.stream()
                                    .map(type ->
                                            ObjectType.newBuilder()
                                                    .setGroup(type.group())
                                                    .setPlural(type.plural())
                                                    .build())
                                    .toList())
                    .build();

    private final CompletableFuture<GrpcCaller> caller;
    private final KeptCatalog kept;
    private Optional<Session> session = Optional.empty();

    /**
 * True once the initial state has arrived, until the stream ends.
 */
    private volatile boolean follows;

    /**
 * True if the control node last reported that it has no quorum.
 */
    private volatile boolean unconfirmed;

    /**
 * Creates a source that takes ownership of both arguments.
 * @param caller completes with the gRPC client once a control cluster is configured
 * @param kept the catalog saved on disk
 */
    public FollowedObjects(CompletableFuture<GrpcCaller> caller, KeptCatalog kept) {
        this.caller = caller;
        this.kept = kept;
    }

    /**
 * One {@code Follow} call and the thread that receives its responses.
 */
    private final class Session implements AutoCloseable {
        /**
 * The responses not yet consumed. An empty element marks the end of the stream.
 */
        private final BlockingQueue<Optional<FollowResponse>> arrived = new LinkedBlockingQueue<>();

        private final Thread thread = Thread.ofVirtual().name("dns-follow").start(this::run);
        private volatile String end = "the stream from the control cluster ended or timed out";

        private void run() {
            try {
                made().stream(
                        ReplicaServiceGrpcClient.Follow,
                        REQUEST,
                        response -> arrived.add(Optional.of(response)));
            } catch (ClientException | IOException e) {
                end = String.valueOf(e.getMessage());
            } catch (InterruptedException e) {
                end = "closed";
            }
            arrived.add(Optional.empty());
        }

        /**
 * Returns the next response.
 * @throws StoreException if the stream has ended or no response arrives in time
 */
        FollowResponse next() throws InterruptedException {
            Optional<FollowResponse> next =
                    Optional.ofNullable(arrived.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
                            .orElse(Optional.empty());
            return next.orElseThrow(
                    () -> new StoreException(StoreException.Reason.UNAVAILABLE, end));
        }

        @Override
        public void close() {
            thread.interrupt();
        }
    }

    /**
 * Opens a new stream and reads the initial state. Blocks until the gRPC client is available.
 */
    @Override
    public State read() throws InterruptedException {
        session.ifPresent(Session::close);
        made();
        Session next = new Session();
        session = Optional.of(next);
        try {
            List<FollowResponse> parts = new ArrayList<>(List.of(next.next()));
            while (parts.getLast().getRevision() == 0) {
                parts.add(next.next());
            }
            follows = true;
            return new State(
                    new Revision(parts.getLast().getRevision()),
                    parts.stream()
                            .flatMap(part -> part.getChangesList().stream())
                            .map(FollowedObjects::object)
                            .toList());
        } catch (StoreException e) {
            follows = false;
            next.close();
            session = Optional.empty();
            throw e;
        }
    }

    private GrpcCaller made() throws InterruptedException {
        try {
            return caller.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot create a client for the control cluster", e.getCause());
        }
    }

    @Override
    public boolean isConfirmed() {
        return follows && !unconfirmed;
    }

    @Override
    public Optional<KeptCatalog> kept() {
        return Optional.of(kept);
    }

    @Override
    public ResourceStore.Subscription watch(WatchListener listener) {
        Thread thread =
                Thread.ofVirtual()
                        .name("dns-follow-changes")
                        .start(() -> session.ifPresent(open -> pass(open, listener)));
        return thread::interrupt;
    }

    private void pass(Session from, WatchListener to) {
        try {
            while (true) {
                FollowResponse part = from.next();
                unconfirmed = part.getUnconfirmed();
                if (part.getChangesCount() > 0) {
                    to.onEvents(
                            part.getChangesList().stream().map(FollowedObjects::event).toList());
                }
            }
        } catch (StoreException e) {
            follows = false;
            to.onClosed(e);
        } catch (InterruptedException e) {
            LOG.debug("event=dns.follow.closed");
        }
    }

    /**
 * Converts a change to a watch event. A creation is reported as a modification, because the catalog treats both alike.
 */
    private static WatchEvent event(ObjectChange change) {
        return new WatchEvent(
                change.getRemoved() ? WatchEvent.Type.DELETED : WatchEvent.Type.MODIFIED,
                new Revision(change.getRevision()),
                object(change),
                Optional.empty());
    }

    private static StoredObject object(ObjectChange change) {
        return new StoredObject(
                new ResourceKey(
                        new ResourceType(change.getType().getGroup(), change.getType().getPlural()),
                        Namespace.of(change.getNamespace()),
                        change.getName()),
                new Revision(change.getCreated()),
                new Revision(change.getRevision()),
                Document.packed(change.getContent().toByteArray()));
    }

    @Override
    public void close() throws InterruptedException {
        session.ifPresent(Session::close);
        kept.close();
        if (caller.state() == Future.State.SUCCESS) {
            caller.resultNow().close();
        }
    }
}

package dev.portolan.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.UnsafeByteOperations;

import dev.portolan.api.access.Permissions;
import dev.portolan.api.grpc.v1.FollowRequest;
import dev.portolan.api.grpc.v1.FollowResponse;
import dev.portolan.api.grpc.v1.ObjectChange;
import dev.portolan.api.grpc.v1.ObjectType;
import dev.portolan.api.grpc.v1.ReplicaServiceGrpcService;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.security.Identity;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.Service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The gRPC {@code ReplicaService}. Streams a snapshot of the requested resource types followed by every change, so that a client such as a DNS resolver can keep a local copy.
 */
final class ReplicaGrpcService implements Service {
    private static final Duration SIGN_OF_LIFE = Duration.ofSeconds(5);

    /**
 * Keeps batches below the gRPC message size limit.
 */
    private static final int MOST_BYTES = 128 * 1024;

    private final Vertx vertx;
    private final ResourceStore store;
    private final Permissions permissions;
    private final CallThreads calls;

    ReplicaGrpcService(Vertx vertx, ResourceStore store, CallThreads calls) {
        this.vertx = vertx;
        this.store = store;
        this.permissions = Permissions.in(store);
        this.calls = calls;
    }

    @Override
    public ServiceName name() {
        return ReplicaServiceGrpcService.SERVICE_NAME;
    }

    @Override
    public Descriptors.ServiceDescriptor descriptor() {
        return ReplicaServiceGrpcService.SERVICE_DESCRIPTOR;
    }

    @Override
    public void bind(GrpcServer server) {
        server.callHandler(ReplicaServiceGrpcService.Follow, this::follow);
    }

    private void follow(GrpcServerRequest<FollowRequest, FollowResponse> call) {
        Context context = vertx.getOrCreateContext();
        Identity identity = calls.caller(call);

        call.handler(request ->
                calls.watch(
                        context, call, identity, answers -> follow(request, identity, answers)));
    }

    private void follow(
            FollowRequest request, Identity identity, WatchCall<FollowResponse> answers) {
        List<ResourceType> types =
                request.getTypesList().stream()
                        .map(type -> new ResourceType(type.getGroup(), type.getPlural()))
                        .distinct()
                        .toList();
        if (types.isEmpty()) {
            throw new QueryException(QueryException.Reason.INVALID, "types must name at least one resource type");
        }
        for (ResourceType type : types) {
            try {
                permissions.require(identity, Attempt.OnResource.of("watch", type, Namespace.NONE));
            } catch (ApiException e) {
                throw new QueryException(QueryException.Reason.FORBIDDEN, e.failure().message());
            }
        }
        Changes changes = new Changes(answers);
        Revision start = store.list(types.getFirst(), Namespace.NONE, ReadLevel.LOCAL).revision();
        for (ResourceType type : types) {
            store.listAt(type, Namespace.NONE, start).items().forEach(changes::add);
        }
        changes.flush(start);
        answers.open(store.watch(types, Namespace.NONE, start, changes));
        vertx.setPeriodic(
                SIGN_OF_LIFE.toMillis(),
                timer -> {
                    if (answers.isEnded()) {
                        vertx.cancelTimer(timer);
                    } else {
                        // Sending can block on flow control, so leave the event loop.
                        Thread.startVirtualThread(() -> changes.sayWhereWeAre(!store.hasQuorum()));
                    }
                });
    }

    /**
 * Groups object changes into responses of bounded size.
 */
    private static final class Changes implements WatchListener {
        private final WatchCall<FollowResponse> answers;
        private final List<ObjectChange> waiting = new ArrayList<>();
        private final AtomicLong sent = new AtomicLong();
        private int bytes;

        Changes(WatchCall<FollowResponse> answers) {
            this.answers = answers;
        }

        void add(StoredObject object) {
            add(object, false, object.revision());
        }

        private void add(StoredObject object, boolean removed, Revision revision) {
            ByteString content = UnsafeByteOperations.unsafeWrap(object.content().toBytes());
            if (bytes > 0 && bytes + content.size() > MOST_BYTES) {
                write(Revision.ZERO);
            }
            bytes += content.size();
            waiting.add(
                    ObjectChange.newBuilder()
                            .setType(
                                    ObjectType.newBuilder()
                                            .setGroup(object.key().type().group())
                                            .setPlural(object.key().type().plural()))
                            .setNamespace(object.key().namespace().name())
                            .setName(object.key().name())
                            .setRemoved(removed)
                            .setCreated(object.created().value())
                            .setRevision(revision.value())
                            .setContent(content)
                            .build());
        }

        /**
 * Sends the pending changes and marks the stream as complete up to {@code revision}.
 */
        void flush(Revision revision) {
            write(revision);
            sent.set(revision.value());
        }

        private void write(Revision revision) {
            answers.write(() ->
                    FollowResponse.newBuilder()
                            .addAllChanges(waiting)
                            .setRevision(revision.value())
                            .build());
            waiting.clear();
            bytes = 0;
        }

        void sayWhereWeAre(boolean unconfirmed) {
            answers.write(() ->
                    FollowResponse.newBuilder()
                            .setRevision(sent.get())
                            .setUnconfirmed(unconfirmed)
                            .build());
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            for (WatchEvent event : events) {
                add(event.object(), event.type() == WatchEvent.Type.DELETED, event.revision());
            }
            flush(events.getLast().revision());
        }

        @Override
        public void onClosed(StoreException reason) {
            answers.end(reason);
        }
    }
}

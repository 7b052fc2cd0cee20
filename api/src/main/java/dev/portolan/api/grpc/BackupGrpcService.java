package dev.portolan.api.grpc;

import com.google.protobuf.Descriptors;

import dev.portolan.api.grpc.v1.BackupServiceGrpcService;
import dev.portolan.api.grpc.v1.CreateBackupRequest;
import dev.portolan.api.grpc.v1.CreateBackupResponse;
import dev.portolan.api.security.Identity;
import dev.portolan.model.control.Backups;
import dev.portolan.model.resource.StoreException;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.Service;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * The gRPC {@code BackupService}. Streams one backup at a time, at the pace at which the client reads it.
 */
final class BackupGrpcService implements Service {
    private static final Logger LOG = LoggerFactory.getLogger(BackupGrpcService.class);

    private final Vertx vertx;
    private final Backups backups;
    private final Function<GrpcServerRequest<?, ?>, Identity> caller;
    private final CallThreads calls;
    private final Semaphore free = new Semaphore(1);

    /**
 * @param calls must use platform threads, because encoding a large state would monopolize a virtual thread's carrier
 */
    BackupGrpcService(
            Vertx vertx,
            Backups backups,
            Function<GrpcServerRequest<?, ?>, Identity> caller,
            CallThreads calls) {
        this.vertx = vertx;
        this.backups = backups;
        this.caller = caller;
        this.calls = calls;
    }

    @Override
    public ServiceName name() {
        return BackupServiceGrpcService.SERVICE_NAME;
    }

    @Override
    public Descriptors.ServiceDescriptor descriptor() {
        return BackupServiceGrpcService.SERVICE_DESCRIPTOR;
    }

    @Override
    public void bind(GrpcServer server) {
        server.callHandler(BackupServiceGrpcService.CreateBackup, this::create);
    }

    private void create(GrpcServerRequest<CreateBackupRequest, CreateBackupResponse> call) {
        Context context = vertx.getOrCreateContext();
        Identity identity = caller.apply(call);
        BackupStream stream = new BackupStream(context, call);
        call.handler(request ->
                calls.run(
                        context,
                        call,
                        identity,
                        () -> {
                            requireAdministrator(identity);
                            write(stream, identity);
                        }));
    }

    private void write(BackupStream stream, Identity identity) {
        if (!free.tryAcquire()) {
            throw new QueryException(
                    QueryException.Reason.OVERLOADED,
                    "another backup is being taken from this node; try again later or use another node");
        }
        try {
            backups.write(stream);
            stream.end();
            LOG.info("event=backup user=\"{}\" bytes={}", identity.user(), stream.bytes());
        } catch (StoreException e) {
            throw e.reason() == StoreException.Reason.UNAVAILABLE ? withWayOut(e) : e;
        } catch (IOException e) {
            LOG.info(
                    "event=backup_abandoned user=\"{}\" bytes={} reason=\"{}\"",
                    identity.user(),
                    stream.bytes(),
                    e.getMessage());
        } finally {
            free.release();
        }
    }

    private static StoreException withWayOut(StoreException unavailable) {
        return new StoreException(
                StoreException.Reason.UNAVAILABLE,
                unavailable.getMessage() + "; if the other nodes are permanently lost, stop this node and back up its files: portolan backup create FILE --data-dir DIR",
                unavailable);
    }

    private static void requireAdministrator(Identity caller) {
        if (!caller.groups().contains(Identity.ADMINISTRATORS)) {
            throw new QueryException(
                    QueryException.Reason.FORBIDDEN,
                    caller.user()
                            + " may not take a backup, which holds every Secret: that needs the"
                            + " group "
                            + Identity.ADMINISTRATORS);
        }
    }
}

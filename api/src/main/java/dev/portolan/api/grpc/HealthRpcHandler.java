package dev.portolan.api.grpc;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.health.handler.GrpcHealthCheckV1Handler;
import io.vertx.grpc.health.handler.GrpcHealthListV1Handler;
import io.vertx.grpc.health.handler.GrpcHealthWatchV1Handler;
import io.vertx.grpc.health.v1.HealthCheckRequest;
import io.vertx.grpc.health.v1.HealthCheckResponse;
import io.vertx.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.vertx.grpc.health.v1.HealthListRequest;
import io.vertx.grpc.health.v1.HealthListResponse;
import io.vertx.grpc.health.v1.HealthProto;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.Service;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * The standard health service. Vert.x's own keeps every cancelled watch, and reports the server as
 * serving while it is not ready. Runs on event loops.
 *
 * @param services the checks by service name, where the empty name is the server; must not block
 * @see <a href="https://github.com/grpc/grpc/blob/master/doc/health-checking.md">gRPC health
 *     checking</a>
 */
record HealthRpcHandler(Vertx vertx, Map<String, BooleanSupplier> services) {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    Service service() {
        return Service.service(
                        GrpcHealthCheckV1Handler.SERVICE_METHOD.serviceName(),
                        HealthProto.getDescriptor().findServiceByName("Health"))
                .bind(GrpcHealthCheckV1Handler.SERVICE_METHOD, this::check)
                .bind(GrpcHealthListV1Handler.SERVICE_METHOD, this::list)
                .bind(GrpcHealthWatchV1Handler.SERVICE_METHOD, this::watch)
                .build();
    }

    private void check(GrpcServerRequest<HealthCheckRequest, HealthCheckResponse> call) {
        call.handler(request -> {
            BooleanSupplier check = services.get(request.getService());
            if (check == null) {
                call.response().status(GrpcStatus.NOT_FOUND).end();
            } else {
                call.response().end(statusOf(check));
            }
        });
    }

    private void list(GrpcServerRequest<HealthListRequest, HealthListResponse> call) {
        call.handler(_ -> {
            var all = HealthListResponse.newBuilder();
            services.forEach((name, check) -> all.putStatuses(name, statusOf(check)));
            call.response().end(all.build());
        });
    }

    private void watch(GrpcServerRequest<HealthCheckRequest, HealthCheckResponse> call) {
        Future<Void> closed = GrpcFlowControl.closed();
        call.handler(request -> {
            BooleanSupplier check = services.get(request.getService());
            var sent = new AtomicReference<HealthCheckResponse>();
            Runnable report =
                    () -> {
                        HealthCheckResponse status = statusOf(check);
                        if (!status.equals(sent.getAndSet(status))) {
                            var _ = GrpcCallExecutor.tryWrite(() -> call.response().write(status));
                        }
                    };
            report.run();
            long timer = vertx.setPeriodic(POLL_INTERVAL.toMillis(), _ -> report.run());
            closed.onComplete(_ -> vertx.cancelTimer(timer));
        });
    }

    private static HealthCheckResponse statusOf(@Nullable BooleanSupplier check) {
        ServingStatus status = ServingStatus.SERVICE_UNKNOWN;
        if (check != null) {
            status = check.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        }
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}

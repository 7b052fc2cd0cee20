package dev.portolan.api.grpc;

import com.google.common.collect.Iterables;
import com.google.protobuf.Any;
import com.google.rpc.Status;

import dev.portolan.api.flow.ThrottledException;
import dev.portolan.grpc.placement.v1.PlacementDecision;
import dev.portolan.model.net.GrpcStatusMessage;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.StoreException;

import io.vertx.core.MultiMap;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerResponse;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Base64;

/** Maps exceptions to gRPC status codes, messages and trailers. */
final class GrpcStatusMapper {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcStatusMapper.class);

    /**
     * The standard trailer for error details. Its value is a serialized {@code google.rpc.Status}.
     */
    private static final String DETAILS_TRAILER = "grpc-status-details-bin";

    /** Clients accept 8 KiB of trailers, and the message is percent-encoded. */
    private static final int MAX_MESSAGE_LENGTH = 2048;

    /** The size of a decision in the details, which are Base64-encoded and repeat the message. */
    private static final int MAX_DECISION_BYTES = 3072;

    private static final int MAX_DETAIL_TEXT_LENGTH = 512;

    private GrpcStatusMapper() {}

    /** Ends a call with the status for a failure. Must be called on the call's Vert.x context. */
    static void endWithError(GrpcServerResponse<?, ?> response, Throwable failure) {
        GrpcStatus status = statusOf(failure);
        if (failure instanceof UnplacedReplicasException unplaced) {
            response.trailers().set(DETAILS_TRAILER, encodeDetails(status, unplaced));
        }
        if (failure instanceof ThrottledException throttled) {
            addPushback(response.trailers(), throttled);
        }
        String message =
                MessageText.abbreviateMiddle(
                        String.valueOf(failure.getMessage()), MAX_MESSAGE_LENGTH);
        if (status == GrpcStatus.INTERNAL) {
            LOG.error("event=grpc-call-failed", failure);
            message = "internal server error; see the server log";
        }
        response.trailers().set(GrpcStatusMessage.TRAILER, GrpcStatusMessage.encode(message));
        response.status(status).end();
    }

    /** Adds gRPC's counterpart of {@code Retry-After} (gRFC A6). */
    static void addPushback(MultiMap trailers, ThrottledException reason) {
        trailers.set("grpc-retry-pushback-ms", Long.toString(1000L * reason.retryAfterSeconds()));
    }

    private static String encodeDetails(GrpcStatus status, UnplacedReplicasException unplaced) {
        var decision =
                abbreviate(PlacementProtos.toDecision(unplaced.plan(), unplaced.plan().verdicts()));
        Status details =
                Status.newBuilder()
                        .setCode(status.code)
                        .setMessage(
                                MessageText.abbreviateMiddle(
                                        String.valueOf(unplaced.getMessage()),
                                        MAX_DETAIL_TEXT_LENGTH))
                        .addDetails(Any.pack(decision))
                        .build();
        return Base64.getEncoder().withoutPadding().encodeToString(details.toByteArray());
    }

    /** Halves the lists of a decision until it fits into a trailer. */
    static PlacementDecision abbreviate(PlacementDecision decision) {
        PlacementDecision result = decision;
        for (int kept = Math.max(decision.getVerdictsCount(), decision.getClustersCount());
                kept > 0 && result.getSerializedSize() > MAX_DECISION_BYTES;
                kept /= 2) {
            result =
                    decision.toBuilder()
                            .setReason(
                                    MessageText.abbreviateMiddle(
                                            decision.getReason(), MAX_DETAIL_TEXT_LENGTH))
                            .clearVerdicts()
                            .addAllVerdicts(Iterables.limit(decision.getVerdictsList(), kept / 2))
                            .clearClusters()
                            .addAllClusters(Iterables.limit(decision.getClustersList(), kept / 2))
                            .build();
        }
        return result;
    }

    static GrpcStatus statusOf(Throwable failure) {
        return switch (failure) {
            case RpcException rpc ->
                    switch (rpc.reason()) {
                        case INVALID -> GrpcStatus.INVALID_ARGUMENT;
                        case NOT_FOUND -> GrpcStatus.NOT_FOUND;
                        case EXISTS -> GrpcStatus.ALREADY_EXISTS;
                        case NOT_SELECTED, UNSAFE -> GrpcStatus.FAILED_PRECONDITION;
                        case UNAUTHENTICATED -> GrpcStatus.UNAUTHENTICATED;
                        case FORBIDDEN -> GrpcStatus.PERMISSION_DENIED;
                        case CONFLICT -> GrpcStatus.ABORTED;
                        case UNDECIDED -> GrpcStatus.DEADLINE_EXCEEDED;
                        case OVERLOADED -> GrpcStatus.RESOURCE_EXHAUSTED;
                    };
            case StoreException store ->
                    switch (store.reason()) {
                        case EXPIRED -> GrpcStatus.OUT_OF_RANGE;
                        case QUOTA_EXCEEDED -> GrpcStatus.RESOURCE_EXHAUSTED;
                        case TOO_LARGE -> GrpcStatus.INVALID_ARGUMENT;
                        case AMBIGUOUS -> GrpcStatus.UNKNOWN;
                        case UNAVAILABLE, CLOSED -> GrpcStatus.UNAVAILABLE;
                    };
            case ThrottledException throttled -> GrpcStatus.RESOURCE_EXHAUSTED;
            case UnplacedReplicasException unplaced -> GrpcStatus.RESOURCE_EXHAUSTED;
            case DocumentException document -> GrpcStatus.INVALID_ARGUMENT;
            default -> GrpcStatus.INTERNAL;
        };
    }
}

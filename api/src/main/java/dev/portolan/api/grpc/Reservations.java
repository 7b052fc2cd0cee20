package dev.portolan.api.grpc;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.grpc.v1.ReleaseRequest;
import dev.portolan.api.grpc.v1.ReleaseResponse;
import dev.portolan.api.grpc.v1.ReserveRequest;
import dev.portolan.api.grpc.v1.ReserveResponse;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.kube.verb.Target;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.Identity;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.Reservation;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

/**
 * The Reserve and Release calls. A reservation is a stored workload with an expiry annotation: it holds capacity but does not run. Thread-safe.
 */
final class Reservations {
    private static final long RESERVED = 300;

    private static final long LONGEST_RESERVED = 86_400;

    private final ResourceStore store;
    private final Manifests manifests;
    private final InstantSource clock;

    Reservations(ResourceStore store, Manifests manifests, InstantSource clock) {
        this.clock = clock;
        this.store = store;
        this.manifests = manifests;
    }

    /**
 * Applies and places a manifest; see {@link PlacementQueries#place}.
 */
    interface Placer {
        Placement place(String manifest, boolean whole, Identity caller);
    }

    ReserveResponse reserve(ReserveRequest request, Identity caller, Placer placer) {
        long seconds = request.getSeconds() == 0 ? RESERVED : request.getSeconds();
        if (seconds > LONGEST_RESERVED) {
            throw new QueryException(
                    QueryException.Reason.INVALID, "a reservation can last at most one day");
        }
        ObjectNode object = Manifests.parse(request.getManifest());
        Target plain = manifests.target(object, caller, Manifests.MANAGER, true);
        manifests.require(caller, "patch", plain.key());
        if (store.get(plain.key(), ReadLevel.LINEARIZABLE)
                .filter(known -> Reservation.until(known.content()).isEmpty())
                .isPresent()) {
            throw new QueryException(QueryException.Reason.CONFLICT, plain.key() + " already exists and is not a reservation");
        }
        Instant until = clock.instant().plusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS);
        object.withObject("/metadata")
                .withObject("/annotations")
                .put(Reservation.UNTIL_ANNOTATION, until.toString());
        return ReserveResponse.newBuilder()
                .setDecision(Messages.decision(placer.place(object.toString(), true, caller)))
                .setUntilMillis(until.toEpochMilli())
                .build();
    }

    ReleaseResponse release(ReleaseRequest request, Identity caller) {
        WorkloadRef workload = Messages.reference(request.getWorkload());
        ServedKind kind = manifests.kind(workload.apiVersion(), workload.kind());
        ResourceKey key = new ResourceKey(kind.type(), workload.namespace(), workload.name());
        manifests.require(caller, "delete", key);
        Optional<StoredObject> stored = store.get(key, ReadLevel.LINEARIZABLE);
        if (stored.filter(object -> Reservation.until(object.content()).isPresent()).isEmpty()) {
            throw new QueryException(
                    QueryException.Reason.NOT_FOUND, "there is no reservation for " + key);
        }
        Target target =
                new Target(
                        kind,
                        key.namespace(),
                        key.name(),
                        "",
                        new ApiRequest(
                                "DELETE",
                                "/" + key.name(),
                                Map.of(),
                                "application/json",
                                "",
                                Manifests.MANAGER,
                                new byte[0],
                                caller));
        var _ = manifests.apply(target);
        return ReleaseResponse.getDefaultInstance();
    }
}

package dev.portolan.model.workload;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * The annotation that turns a workload into a capacity reservation. Such a workload is scheduled
 * and holds its capacity, but does not run. Removing the annotation starts it; if the reservation
 * expires first, the workload is deleted.
 */
public final class ReservationAnnotation {
    /** The annotation's key. The value is the expiry time, such as {@code 2026-01-01T00:00:00Z}. */
    public static final String UNTIL_ANNOTATION = "portolan.dev/reserved-until";

    private ReservationAnnotation() {}

    /**
     * Returns false for the objects whose deletion needs more than a write to the store, or further
     * rights.
     */
    public static boolean appliesTo(ResourceKey key) {
        return !key.namespace().isNone()
                && !key.namespace().equals(Namespace.SYSTEM)
                && !ResourceType.isPortolanGroup(key.type().group())
                && !key.type().group().endsWith(".kubefed.io");
    }

    /** Returns true if an update makes an object expire, or expire sooner. */
    public static boolean hastensDeletion(Document before, Document after) {
        return expiry(after).filter(expiry(before).orElse(Instant.MAX)::isAfter).isPresent();
    }

    /**
     * Returns the expiry time; empty if the object is not a reservation. An invalid time counts as
     * expired.
     */
    public static Optional<Instant> expiry(Document object) {
        return object.optionalText("metadata", "annotations", UNTIL_ANNOTATION)
                .map(text -> {
                    try {
                        return Instant.parse(text);
                    } catch (DateTimeException e) {
                        return Instant.EPOCH;
                    }
                });
    }
}

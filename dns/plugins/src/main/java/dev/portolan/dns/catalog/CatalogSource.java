package dev.portolan.dns.catalog;

import dev.portolan.discovery.catalog.ServiceCatalog;

import java.time.Duration;
import java.util.Optional;

/**
 * Provides the current service catalog, the snapshot of all exported services, to plugins, which
 * fetch it for every query. Thread-safe. Blocks only at startup, while the catalog's on-disk copy
 * is being loaded.
 */
@FunctionalInterface
public interface CatalogSource {
    /** Returns the latest catalog. The result is empty only until the first one has been built. */
    Optional<ServiceCatalog> current();

    /**
     * Returns true if the catalog may be out of date because no quorum exists or is reachable. A
     * stale catalog is still served.
     */
    default boolean isStale() {
        return !staleness().isZero();
    }

    /** Returns the time since a stale catalog was last confirmed, or zero if it is not stale. */
    default Duration staleness() {
        return Duration.ZERO;
    }
}

/**
 * Immutable in-memory zones, loaded from zone files or transfers, and the authoritative lookup
 * algorithm.
 */
@NullMarked
package dev.portolan.dns.zone;

import org.jspecify.annotations.NullMarked;

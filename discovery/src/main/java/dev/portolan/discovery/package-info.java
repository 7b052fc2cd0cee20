/**
 * Multi-cluster service discovery: resolves a service name to addresses for a client, using
 * exports, health and latency. The module does no I/O and reads no clock.
 *
 * <p>{@code CatalogBuilder} turns stored objects into a {@code ServiceCatalog}, the immutable state
 * at one revision. {@code ExporterSelector} orders the member clusters that export a service.
 */
@NullMarked
package dev.portolan.discovery;

import org.jspecify.annotations.NullMarked;

/**
 * Service imports as defined by the Multi-Cluster Services (MCS) API, KEP-1645. This package merges
 * the exports of each service, and builds the ServiceImport, Service and EndpointSlices for each
 * importing member cluster.
 */
@NullMarked
package dev.portolan.propagation.imports;

import org.jspecify.annotations.NullMarked;

/**
 * Status reporting: aggregates the observed state of member clusters into the control cluster's
 * MemberClusters, Placements, templates and service objects, and writes the changes to the store.
 */
@NullMarked
package dev.portolan.propagation.report;

import org.jspecify.annotations.NullMarked;

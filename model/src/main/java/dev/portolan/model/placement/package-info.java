/**
 * The scheduler's inputs and outputs: the view of all member clusters (the fleet), placement
 * requests, plans with a verdict for each cluster, and the interfaces that compute, preview and
 * commit plans.
 */
@NullMarked
package dev.portolan.model.placement;

import org.jspecify.annotations.NullMarked;

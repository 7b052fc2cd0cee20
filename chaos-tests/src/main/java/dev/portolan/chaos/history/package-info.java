/**
 * A linearizability checker, which takes a history of client operations and returns a {@link
 * dev.portolan.chaos.history.LinearizabilityVerdict}, without I/O. The search is Wing and Gong's
 * ("Testing and Verifying Concurrent Objects", 1993) with Lowe's memoization ("Testing for
 * Linearizability", 2017): each combination of linearized operations and resulting state is visited
 * only once.
 */
@NullMarked
package dev.portolan.chaos.history;

import org.jspecify.annotations.NullMarked;

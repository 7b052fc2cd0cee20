/**
 * Pure functions that derive the status, conditions and events of a ProtectedApplication from the
 * decisions for its volume groups.
 */
@NullMarked
package dev.portolan.replication.status;

import org.jspecify.annotations.NullMarked;

/**
 * The life of RecoveryOperation objects, and the record of each recovery with its data loss. The
 * deciders in {@code recovery} move the primary; this package starts, follows and ends the request.
 * Pure.
 */
@NullMarked
package dev.portolan.replication.operation;

import org.jspecify.annotations.NullMarked;

/**
 * The input of the replication controller: an immutable view of one protected application, read
 * from the store, the Raft log, the scheduler and the member clusters.
 */
@NullMarked
package dev.portolan.replication.view;

import org.jspecify.annotations.NullMarked;

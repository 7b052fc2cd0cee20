/**
 * Volume replication for disaster recovery: policies, consistency groups, numbered snapshots
 * (generations), and the epochs that fence former primaries.
 */
@NullMarked
package dev.portolan.model.volume;

import org.jspecify.annotations.NullMarked;

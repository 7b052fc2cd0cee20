/**
 * The disaster recovery state machine of a volume group, as pure functions: initial grant,
 * promotion, steady state, failover, failback, and resynchronization after a restore. Start reading
 * at {@code RecoveryDecider}.
 */
@NullMarked
package dev.portolan.replication.recovery;

import org.jspecify.annotations.NullMarked;

/**
 * Volume replication for disaster recovery.
 *
 * <p>The claims of a protected application form <em>volume groups</em>. One member cluster, the
 * <em>primary</em>, writes a group and periodically sends a numbered snapshot, a
 * <em>generation</em>, to the <em>replicas</em>. A <em>grant</em> in the Raft log names the primary
 * and carries an <em>epoch</em>, the fencing token that rules out two writers. The grant's
 * <em>floor</em> is the generation that the primary starts from.
 *
 * <p>{@code controller} runs on the leader of the control cluster, {@code agent} in each member
 * cluster.
 */
@NullMarked
package dev.portolan.replication;

import org.jspecify.annotations.NullMarked;

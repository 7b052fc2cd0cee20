/**
 * The controller of staged rollouts. {@link dev.portolan.members.rollout.RolloutDecider} decides
 * which version each member is to run, and {@link dev.portolan.members.rollout.RolloutController}
 * stores that in the Rollout. Propagation acts on the stored Rollout alone.
 */
@NullMarked
package dev.portolan.members.rollout;

import org.jspecify.annotations.NullMarked;

/**
 * Takes snapshots through a member's CSI driver, and mounts temporary claims made from them on the
 * agent's node. Start with {@link dev.portolan.replication.csi.CsiSnapshots}. {@link
 * dev.portolan.replication.csi.TrialClaims} mounts claims for trial restores in the same way.
 */
@NullMarked
package dev.portolan.replication.csi;

import org.jspecify.annotations.NullMarked;

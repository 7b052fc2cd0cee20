/**
 * Takes snapshots through a member's CSI driver, and mounts temporary claims made from them on the
 * agent's node. Start with {@link dev.portolan.replication.csi.CsiSnapshots}.
 */
@NullMarked
package dev.portolan.replication.csi;

import org.jspecify.annotations.NullMarked;

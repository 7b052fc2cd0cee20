/**
 * The Kubernetes objects through which a volume agent drives storage that mirrors its own volumes:
 * the VolumeReplication and NetworkFence of <a
 * href="https://github.com/csi-addons/kubernetes-csi-addons">csi-addons</a>, and the
 * PersistentVolumes of the mirrored volumes. Every method is idempotent.
 */
@NullMarked
package dev.portolan.replication.csiaddons;

import org.jspecify.annotations.NullMarked;

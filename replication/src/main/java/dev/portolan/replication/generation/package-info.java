/**
 * On-disk storage of generations, the numbered snapshots of a volume group: manifests, page
 * digests, atomic commit, and restore.
 */
@NullMarked
package dev.portolan.replication.generation;

import org.jspecify.annotations.NullMarked;

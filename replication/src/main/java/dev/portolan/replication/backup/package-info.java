/**
 * Writes generations of volume groups and states of the control cluster to a bucket, and reads them
 * back.
 */
@NullMarked
package dev.portolan.replication.backup;

import org.jspecify.annotations.NullMarked;

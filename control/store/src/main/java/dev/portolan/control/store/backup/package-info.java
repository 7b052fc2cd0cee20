/**
 * Backups of the control cluster's state. A backup is a single self-describing file that can be
 * verified offline and restored into a new control cluster. The source is a running node or the
 * data directory of a stopped one.
 */
@NullMarked
package dev.portolan.control.store.backup;

import org.jspecify.annotations.NullMarked;

/**
 * Disk primitives shared by the log engines: files that survive a power loss, an exclusive lock on
 * the data directory, a record of the last acknowledged index, and fail-stop handling of disk
 * errors.
 */
@NullMarked
package dev.portolan.control.raft.disk;

import org.jspecify.annotations.NullMarked;

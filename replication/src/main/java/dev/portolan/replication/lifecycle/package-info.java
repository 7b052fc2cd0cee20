/**
 * The start and the end of an application's protection: the checks that keep a new
 * ProtectedApplication away from stale volumes, and a deleted one in place until that is safe.
 * Pure.
 */
@NullMarked
package dev.portolan.replication.lifecycle;

import org.jspecify.annotations.NullMarked;

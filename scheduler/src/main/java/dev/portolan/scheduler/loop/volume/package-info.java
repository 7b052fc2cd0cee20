/**
 * Locates a workload's persistent data: its PersistentVolumeClaims and the copies of its replicated
 * volumes.
 */
@NullMarked
package dev.portolan.scheduler.loop.volume;

import org.jspecify.annotations.NullMarked;

/**
 * A node's local state and the watches on it. Events are published as commands are applied. All
 * watchers share one instance of each event, and each watcher has a bounded backlog.
 */
@NullMarked
package dev.portolan.control.store.watch;

import org.jspecify.annotations.NullMarked;

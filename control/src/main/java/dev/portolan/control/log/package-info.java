/**
 * The {@link dev.portolan.control.log.CommandLog} interface to an ordered, replicated and durable
 * log, with implementations on the embedded Raft and in memory. The Atomix implementation has its
 * own package.
 */
@NullMarked
package dev.portolan.control.log;

import org.jspecify.annotations.NullMarked;

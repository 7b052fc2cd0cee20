/**
 * Connects the pure rebalancing algorithm to the store: builds its input, and executes Rebalance
 * objects wave by wave.
 */
@NullMarked
package dev.portolan.scheduler.loop.rebalancing;

import org.jspecify.annotations.NullMarked;

/**
 * The runtime of the leader's control loops. It knows no kind.
 *
 * <p>A {@code Reconciler} maps changes in the store to keys, and reconciles one key at a time. A
 * {@code Controller} gives it a name and limits. {@code ControllerRuntime} runs controllers while
 * this node leads, and owns their threads, watches, retries and metrics.
 */
@NullMarked
package dev.portolan.controller;

import org.jspecify.annotations.NullMarked;

/**
 * Ranks clusters by their filter results and scores, and turns a decision into a plan with
 * human-readable reasons.
 */
@NullMarked
package dev.portolan.scheduler.explain;

import org.jspecify.annotations.NullMarked;

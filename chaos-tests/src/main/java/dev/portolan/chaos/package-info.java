/**
 * Whole-system tests: a seeded, single-threaded simulation in virtual time, fault injection against
 * real processes (kill, pause, partition, disk faults), fuzzers, and checks of the repository's own
 * conventions.
 */
@NullMarked
package dev.portolan.chaos;

import org.jspecify.annotations.NullMarked;

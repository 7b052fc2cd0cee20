/**
 * Deterministic simulation of placement, on one thread and in virtual time. The real state machine,
 * scheduling loop and scheduler run against modelled member clusters under seeded faults. The same
 * seed always gives the same history.
 */
@NullMarked
package dev.portolan.chaos.simulation;

import org.jspecify.annotations.NullMarked;

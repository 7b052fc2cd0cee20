/**
 * The inputs of a scheduling decision, as arrays indexed by cluster in name order. {@code
 * FleetIndex} holds the data that many decisions share; {@code SchedulingContext} adds the data of
 * one workload.
 */
@NullMarked
package dev.portolan.scheduler.fleet;

import org.jspecify.annotations.NullMarked;

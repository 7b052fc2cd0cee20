/**
 * The placement algorithm: turns a fleet of member clusters, a workload and a policy into a plan
 * with reasons. Filters exclude clusters, scorers rank the rest, and a division strategy assigns
 * the replicas. The algorithm uses no I/O, threads or clock, so the same input always gives the
 * same plan.
 */
@NullMarked
package dev.portolan.scheduler;

import org.jspecify.annotations.NullMarked;

/**
 * Workloads as the scheduler sees them: replicas, resource requests, node constraints, volumes and
 * service dependencies.
 */
@NullMarked
package dev.portolan.model.workload;

import org.jspecify.annotations.NullMarked;

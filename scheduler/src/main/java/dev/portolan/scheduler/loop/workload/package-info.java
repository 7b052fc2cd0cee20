/**
 * Parses Kubernetes manifests into the scheduler's {@code Workload} model, and enforces size limits
 * on them.
 */
@NullMarked
package dev.portolan.scheduler.loop.workload;

import org.jspecify.annotations.NullMarked;

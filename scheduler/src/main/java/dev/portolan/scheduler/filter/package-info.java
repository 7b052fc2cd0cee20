/**
 * Hard scheduling constraints. Each filter decides whether a cluster may take or keep a workload,
 * and explains a rejection.
 */
@NullMarked
package dev.portolan.scheduler.filter;

import org.jspecify.annotations.NullMarked;

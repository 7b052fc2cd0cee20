/** Queries of applications' metrics, and the servers that answer them. */
@NullMarked
package dev.portolan.model.metrics;

import org.jspecify.annotations.NullMarked;

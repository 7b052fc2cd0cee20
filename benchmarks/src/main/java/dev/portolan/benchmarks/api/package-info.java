/** Benchmarks of the Kubernetes API server: gets, lists and watches. */
@NullMarked
package dev.portolan.benchmarks.api;

import org.jspecify.annotations.NullMarked;

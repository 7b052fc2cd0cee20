/**
 * Records the outcome of every test method, and resumes a run from that record. {@code
 * scripts/test-summary} prints the record; the second stage of {@code .ci/run} and {@code
 * scripts/nightly} resume from it. JUnit loads the listener and the filter as services, in every
 * module.
 */
@NullMarked
package dev.portolan.model.outcome;

import org.jspecify.annotations.NullMarked;

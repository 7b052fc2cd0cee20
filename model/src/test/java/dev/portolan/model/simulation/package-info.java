/**
 * Support for deterministic simulation tests: virtual time and reproducible random seeds. Other
 * modules use it through this module's test-jar.
 */
@NullMarked
package dev.portolan.model.simulation;

import org.jspecify.annotations.NullMarked;

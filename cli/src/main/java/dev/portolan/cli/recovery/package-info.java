/**
 * The implementation of {@code portolan dr}: plans, runs and reports recoveries of protected
 * applications through the Kubernetes API of the control cluster.
 */
@NullMarked
package dev.portolan.cli.recovery;

import org.jspecify.annotations.NullMarked;

/**
 * The server side of {@code portolan diff}, which joins the API's dry runs, the scheduler and
 * propagation.
 */
@NullMarked
package dev.portolan.daemon.diff;

import org.jspecify.annotations.NullMarked;

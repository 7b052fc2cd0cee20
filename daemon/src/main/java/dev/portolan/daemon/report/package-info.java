/** Text reports of placement decisions, shared by the command line and the demo. */
@NullMarked
package dev.portolan.daemon.report;

import org.jspecify.annotations.NullMarked;

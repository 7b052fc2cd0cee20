/** Text reports of placement decisions, rollouts and diffs, shared by the commands and the demo. */
@NullMarked
package dev.portolan.cli.report;

import org.jspecify.annotations.NullMarked;

/**
 * The {@code portolan bench} command, which lists all benchmark suites and runs one of them, and
 * the suite that times the command line.
 */
@NullMarked
package dev.portolan.benchmarks.cli;

import org.jspecify.annotations.NullMarked;

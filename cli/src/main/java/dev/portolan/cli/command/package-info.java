/**
 * The subcommands of {@code portolan} that are clients of a federation, and the options that all
 * commands share.
 */
@NullMarked
package dev.portolan.cli.command;

import org.jspecify.annotations.NullMarked;

/**
 * The subcommands of {@code portolan} that start a server or an agent, or work on a node's files.
 */
@NullMarked
package dev.portolan.daemon.command;

import org.jspecify.annotations.NullMarked;

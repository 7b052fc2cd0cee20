/**
 * The process under test: {@link dev.portolan.chaos.control.process.ControlProcess} runs one
 * control node without the rest of the daemon, and serves test clients over a line protocol.
 */
@NullMarked
package dev.portolan.chaos.control.process;

import org.jspecify.annotations.NullMarked;

/**
 * Pull mode: an agent registers with a join token, and tunnels the connections from the control
 * cluster to its own API server. See {@code docs/decisions/0011-pull-mode-as-a-tunnel.md}.
 */
@NullMarked
package dev.portolan.members.pull;

import org.jspecify.annotations.NullMarked;

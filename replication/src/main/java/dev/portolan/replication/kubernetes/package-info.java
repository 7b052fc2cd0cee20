/** Connects the volume agent to a member's API server and to its node's network. */
@NullMarked
package dev.portolan.replication.kubernetes;

import org.jspecify.annotations.NullMarked;

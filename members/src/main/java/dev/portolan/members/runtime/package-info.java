/**
 * The wiring of this module on a control node. {@code MembersRuntime} keeps a connection to every
 * member cluster and, on the leader, runs the probe, observe and apply loops of each.
 */
@NullMarked
package dev.portolan.members.runtime;

import org.jspecify.annotations.NullMarked;

/**
 * The wiring of this module on a control node. {@code MembersRuntime} keeps a connection to every
 * member cluster and, on the leader, probes each and runs their controllers.
 */
@NullMarked
package dev.portolan.propagation.runtime;

import org.jspecify.annotations.NullMarked;

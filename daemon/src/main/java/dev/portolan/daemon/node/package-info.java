/**
 * The composition root of a control node. {@code PortolanNode} wires the replicated store, the
 * scheduler, the leader's loops, the DNS server and both APIs together; the other classes supply
 * its credentials, admission checks and shutdown order.
 */
@NullMarked
package dev.portolan.daemon.node;

import org.jspecify.annotations.NullMarked;

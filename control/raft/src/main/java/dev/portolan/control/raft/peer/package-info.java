/**
 * The transport between control nodes: requests, replies and one-way messages over mutual TLS,
 * limited in size and number. Payloads are opaque to this package. Start at {@link
 * dev.portolan.control.raft.peer.PeerTransport}.
 */
@NullMarked
package dev.portolan.control.raft.peer;

import org.jspecify.annotations.NullMarked;

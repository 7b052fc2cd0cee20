/**
 * The transport between control nodes: requests, replies and one-way messages over mutual TLS,
 * limited in size and number. Payloads are opaque to this package. Start at {@link
 * dev.portolan.control.peer.PeerTransport}.
 */
@NullMarked
package dev.portolan.control.peer;

import org.jspecify.annotations.NullMarked;

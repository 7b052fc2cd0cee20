/**
 * The transport of the Kubernetes API: HTTP/2 and HTTP/1.1 over TLS. The event loop reads requests
 * and writes responses; blocking work runs on virtual threads. Watches use a chunked response or a
 * WebSocket.
 */
@NullMarked
package dev.portolan.api.kube.http;

import org.jspecify.annotations.NullMarked;

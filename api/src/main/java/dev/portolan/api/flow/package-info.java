/**
 * Flow control for HTTP and gRPC: each user's share of seats, CPU time, buffers and connections.
 * See docs/reference/limits.md.
 */
@NullMarked
package dev.portolan.api.flow;

import org.jspecify.annotations.NullMarked;

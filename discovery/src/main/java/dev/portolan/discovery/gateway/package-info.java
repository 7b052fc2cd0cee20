/**
 * The configuration of a managed gateway's HAProxy. See {@code
 * docs/decisions/0037-gateways-route-by-a-map.md}.
 */
@NullMarked
package dev.portolan.discovery.gateway;

import org.jspecify.annotations.NullMarked;

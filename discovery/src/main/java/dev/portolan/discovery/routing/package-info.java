/** Chooses and orders the member clusters in a DNS answer by health, latency and load. */
@NullMarked
package dev.portolan.discovery.routing;

import org.jspecify.annotations.NullMarked;

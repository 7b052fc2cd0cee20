/**
 * The state of member clusters that affects DNS answers: readiness, load, latency, reachability and
 * slow start.
 */
@NullMarked
package dev.portolan.discovery.member;

import org.jspecify.annotations.NullMarked;

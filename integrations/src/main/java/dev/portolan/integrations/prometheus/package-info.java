/**
 * PromQL for rollouts, autoscalers and the console. Each query of a tenant is confined to its
 * namespace.
 */
@NullMarked
package dev.portolan.integrations.prometheus;

import org.jspecify.annotations.NullMarked;

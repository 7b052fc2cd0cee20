package dev.portolan.model.metrics;

import dev.portolan.model.resource.LabelSelector;

/**
 * A tenant's PromQL query, as written.
 *
 * @param server the name of a {@link PrometheusServer}; empty for the default
 * @param labels further conditions for every series that the expression reads
 */
public record MetricQuery(String server, String expression, LabelSelector labels) {
    public MetricQuery {
        server = server.isEmpty() ? PrometheusServer.DEFAULT : server;
    }
}

package dev.portolan.model.cluster;

/**
 * The address at which external traffic and latency probes enter a member cluster.
 *
 * @param address an IPv4 or IPv6 address
 * @param port the HTTP port that answers probes
 */
public record Gateway(String address, int port) {}

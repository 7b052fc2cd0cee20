package dev.portolan.dns.plugin;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.kubernetes.KubernetesSource;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.time.InstantSource;
import java.util.random.RandomGenerator;

/**
 * The process-wide dependencies that are available to plugins.
 * @param outside the location assumed for clients outside the networks of all member clusters
 * @param kubernetes the source of objects for the {@code kubernetes} plugin
 */
public record Services(
        CatalogSource catalog,
        ClientLocation outside,
        PrometheusMeterRegistry registry,
        InstantSource clock,
        RandomGenerator random,
        KubernetesSource kubernetes) {
    /**
 * Creates an instance without access to a Kubernetes cluster.
 */
    public Services(
            CatalogSource catalog,
            ClientLocation outside,
            PrometheusMeterRegistry registry,
            InstantSource clock,
            RandomGenerator random) {
        this(catalog, outside, registry, clock, random, KubernetesSource.NONE);
    }
}

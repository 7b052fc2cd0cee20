package dev.portolan.dns.plugin;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.kubernetes.KubernetesSource;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.time.InstantSource;
import java.util.random.RandomGenerator;

/**
 * The process-wide dependencies that are available to plugins.
 *
 * @param externalClientLocation the location assumed for clients outside the networks of all member
 *     clusters
 * @param kubernetes the source of objects for the {@code kubernetes} plugin
 */
public record PluginServices(
        CatalogSource catalog,
        ClientLocation externalClientLocation,
        PrometheusMeterRegistry registry,
        InstantSource clock,
        RandomGenerator random,
        KubernetesSource kubernetes) {
    /** Creates an instance without access to a Kubernetes cluster. */
    public PluginServices(
            CatalogSource catalog,
            ClientLocation externalClientLocation,
            PrometheusMeterRegistry registry,
            InstantSource clock,
            RandomGenerator random) {
        this(catalog, externalClientLocation, registry, clock, random, KubernetesSource.NONE);
    }
}

package dev.portolan.dns.plugin;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.time.InstantSource;
import java.util.random.RandomGenerator;

/**
 * The process-wide dependencies that the server and all plugins share. A plugin that needs more
 * receives it through the constructor of its {@link PluginSetup}.
 */
public record PluginServices(
        PrometheusMeterRegistry registry,
        InstantSource clock,
        RandomGenerator random,
        ClientMemory queryMemory,
        ClientMemory connectionMemory) {

    /** Sizes the clients' memory from the heap. */
    public PluginServices(
            PrometheusMeterRegistry registry, InstantSource clock, RandomGenerator random) {
        this(
                registry,
                clock,
                random,
                ClientMemory.forQueries(Runtime.getRuntime().maxMemory(), registry),
                ClientMemory.forConnections(Runtime.getRuntime().maxMemory(), registry));
    }
}

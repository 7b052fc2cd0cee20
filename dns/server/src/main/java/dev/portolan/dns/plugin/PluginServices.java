package dev.portolan.dns.plugin;

import java.util.random.RandomGenerator;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.InstantSource;

/** The process-wide dependencies that the server and all plugins share. A plugin that needs more receives it through the constructor of its {@link PluginSetup}. */
public record PluginServices(PrometheusMeterRegistry registry, InstantSource clock, RandomGenerator random) {}

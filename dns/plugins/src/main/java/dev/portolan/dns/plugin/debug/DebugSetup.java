package dev.portolan.dns.plugin.debug;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import org.slf4j.LoggerFactory;

import java.util.Optional;

/**
 * Sets up the {@code debug} directive, which keeps the DNS server's log level at DEBUG while its
 * Corefile is active.
 */
public final class DebugSetup implements PluginSetup {
    private static final String DNS_LOGGER_NAME = "dev.portolan.dns";

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        input.requireNoArguments();
        input.context().addTask(DebugSetup::enableDebugLogging);
        return Optional.empty();
    }

    private static AutoCloseable enableDebugLogging() {
        if (!(LoggerFactory.getLogger(DNS_LOGGER_NAME) instanceof Logger logger)) {
            return () -> {};
        }
        Level previousLevel = logger.getLevel();
        logger.setLevel(Level.DEBUG);
        return () -> logger.setLevel(previousLevel);
    }
}

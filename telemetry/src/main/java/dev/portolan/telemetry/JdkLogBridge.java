package dev.portolan.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.logging.LogManager;

/**
 * The configuration that sends {@code java.util.logging} to SLF4J. OpenTelemetry and gRPC log
 * there, and would otherwise print plain text between the lines of a JSON log.
 */
public final class JdkLogBridge {
    private static final String PROPERTIES = "handlers=org.slf4j.bridge.SLF4JBridgeHandler";

    /** Configures the JDK's logging, which calls this constructor on first use. */
    public JdkLogBridge() throws IOException {
        LogManager.getLogManager()
                .readConfiguration(new ByteArrayInputStream(PROPERTIES.getBytes(UTF_8)));
    }

    /**
     * Registers the bridge. This costs a process nothing until a library uses the JDK's logging.
     */
    public static void register() {
        System.setProperty("java.util.logging.config.class", JdkLogBridge.class.getName());
    }
}

package dev.portolan.telemetry;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;

import co.elastic.logging.logback.EcsEncoder;

import org.slf4j.LoggerFactory;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The JSON log format: one object per line, with the fields of the Elastic Common Schema. A line
 * that is logged inside a span also has {@code trace.id} and {@code span.id}.
 *
 * @see <a href="https://www.elastic.co/docs/reference/ecs">ECS</a>
 */
public final class JsonLogs {
    private static final Pattern EVENT_NAME =
            Pattern.compile("event=([a-z0-9-]+)(?:(?: member=\\S+)? object=\"([\\w .:/-]+)\")?");

    private JsonLogs() {}

    /**
     * Switches the log of this process to JSON. Call it before starting any component.
     *
     * @param service the value of {@code service.name}
     * @param node the value of {@code service.node.name}; empty to omit it
     */
    public static void enable(String service, String node) {
        enable((LoggerContext) LoggerFactory.getILoggerFactory(), service, node);
    }

    /** Does the same for another logging context than that of the process. */
    public static void enable(LoggerContext context, String service, String node) {
        var appenders = context.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders();
        while (appenders.hasNext()) {
            if (appenders.next() instanceof OutputStreamAppender<ILoggingEvent> appender) {
                var encoder = new EventActionEncoder();
                encoder.setContext(context);
                encoder.setServiceName(service);
                if (!node.isEmpty()) {
                    encoder.setServiceNodeName(node);
                }
                encoder.start();
                appender.setEncoder(encoder);
            }
        }
    }

    /**
     * Copies the {@code event=NAME} with which a message starts to {@code event.action}, and the
     * object that follows to {@code portolan.object}.
     */
    private static final class EventActionEncoder extends EcsEncoder {
        @Override
        protected void addCustomFields(ILoggingEvent event, StringBuilder json) {
            Matcher name = EVENT_NAME.matcher(String.valueOf(event.getFormattedMessage()));
            if (name.lookingAt()) {
                json.append("\"event.action\":\"").append(name.group(1)).append("\",");
                if (name.group(2) != null) {
                    json.append("\"portolan.object\":\"").append(name.group(2)).append("\",");
                }
            }
        }
    }
}

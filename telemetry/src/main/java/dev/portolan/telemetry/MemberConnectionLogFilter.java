package dev.portolan.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

import dev.portolan.members.connect.MemberClientFactory;

/**
 * Drops the error that Vert.x logs for each open stream when a member's connection breaks. Portolan
 * reports the outage itself, once. Installed by {@code logback.xml}; thread-safe.
 */
public final class MemberConnectionLogFilter extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
        return event.getLoggerName().equals("io.vertx.core.net.impl.ConnectionBase")
                        && event.getMDCPropertyMap().containsKey(MemberClientFactory.LOG_CONTEXT)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}

package dev.portolan.dns.plugin.trace;

import io.opentelemetry.sdk.trace.data.SpanData;

import java.util.Collection;

/** The JSON encoding of spans for one kind of trace collector. */
@FunctionalInterface
interface SpanFormat {
    byte[] encode(Collection<SpanData> spans);
}

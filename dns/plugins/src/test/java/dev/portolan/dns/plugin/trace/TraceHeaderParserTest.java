package dev.portolan.dns.plugin.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;

import io.opentelemetry.api.trace.SpanContext;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;

class TraceHeaderParserTest {
    private static final String B3 = "x-b3-traceid=a3ce929d0e0e4736 x-b3-spanid=00f067aa0ba902b7";

    @Test
    void b3IsSampledUnlessTheClientDeclines() {
        SpanContext span = parse(B3).orElseThrow();

        assertThat(span.getTraceId()).isEqualTo("0000000000000000a3ce929d0e0e4736");
        assertThat(span.isSampled()).isTrue();
        assertThat(parse(B3 + " x-b3-sampled=0").map(SpanContext::isSampled)).contains(false);
    }

    @Test
    void validTraceContextTakesPrecedence() {
        String w3c = " traceparent=00-4bf92f3577b34da6a3ce929d0e0e4736-1111111111111111-01";

        assertThat(parse(B3 + w3c).map(SpanContext::getSpanId)).contains("1111111111111111");
        assertThat(parse(B3 + " traceparent=x").map(SpanContext::getSpanId))
                .contains("00f067aa0ba902b7");
        assertThat(parse("traceparent=x")).isEmpty();
    }

    private static Optional<SpanContext> parse(String text) {
        Map<String, String> headers = Splitter.on(' ').withKeyValueSeparator('=').split(text);
        return TraceHeaderParser.parse(name -> Optional.ofNullable(headers.get(name)));
    }
}

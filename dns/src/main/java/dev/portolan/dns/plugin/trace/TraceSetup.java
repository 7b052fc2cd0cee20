package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.trace.TraceSettings.Collector;
import dev.portolan.dns.plugin.trace.TraceSettings.Sending;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code trace [TYPE] [ENDPOINT] { every N; service NAME; client_server [BOOL]; datadog_analytics_rate RATE; zipkin_max_backlog_size N; zipkin_max_batch_size N; zipkin_max_batch_interval DURATION }}.
 */
public final class TraceSetup implements PluginSetup {
    private static final String DEFAULT_SERVICE = "coredns";

    @Override
    public String name() {
        return "trace";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        TraceSettings settings = settings(input.only());
        var plugin = new TracePlugin(settings);
        input.parts().preparation(plugin::start);
        return Optional.of(plugin);
    }

    private static TraceSettings settings(Directive directive) {
        List<Token> args = directive.args();
        if (args.size() > 2) {
            throw directive.wrongArguments();
        }
        Collector collector = args.size() == 2 ? collector(args.getFirst()) : Collector.ZIPKIN;
        URI url =
                args.isEmpty()
                        ? URI.create("http://localhost:9411/api/v2/spans")
                        : url(collector, args.getLast());
        long every = 1;
        String service = DEFAULT_SERVICE;
        boolean shared = false;
        Sending sending = Sending.DEFAULT;
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "every" -> every = Words.number(only(line), 0, Integer.MAX_VALUE);
                case "service" -> service = line.onlyWord();
                case "client_server" -> shared = shared(line, collector);
                default -> sending = sending(directive, line, sending, collector);
            }
        }
        return new TraceSettings(collector, url, every, service, shared, sending);
    }

    private static Collector collector(Token word) {
        return switch (word.text().toLowerCase(Locale.ROOT)) {
            case "zipkin" -> Collector.ZIPKIN;
            case "datadog" -> Collector.DATADOG;
            case "otlp" -> Collector.OTLP;
            default ->
                    throw Words.problem(
                            word,
                            "tracing endpoint type '" + word.text() + "' is not supported; use zipkin, datadog or otlp (for Jaeger and the OpenTelemetry Collector)");
        };
    }

    /**
 * Completes an endpoint to the collector's URL. As in CoreDNS, a Zipkin endpoint with a scheme is used unchanged.
 */
    private static URI url(Collector collector, Token word) {
        String text = word.text();
        boolean isWhole = text.toLowerCase(Locale.ROOT).matches("https?://.*");
        String base = isWhole ? text : "http://" + text;
        try {
            URI url = new URI(base);
            if (url.getHost() == null) {
                throw notAnEndpoint(word);
            }
            boolean hasPath = url.getPath() != null && url.getPath().length() > 1;
            return switch (collector) {
                case ZIPKIN -> isWhole ? url : URI.create(base + "/api/v2/spans");
                case DATADOG -> URI.create(origin(url, 8126) + "/v0.3/traces");
                case OTLP -> hasPath ? url : URI.create(origin(url, 4318) + "/v1/traces");
            };
        } catch (URISyntaxException e) {
            throw notAnEndpoint(word);
        }
    }

    private static String origin(URI url, int defaultPort) {
        int port = url.getPort() < 0 ? defaultPort : url.getPort();
        return url.getScheme() + "://" + url.getHost() + ":" + port;
    }

    private static RuntimeException notAnEndpoint(Token word) {
        return Words.problem(
                word,
                "invalid endpoint \"" + word.text() + "\": expected HOST:PORT or http://HOST:PORT");
    }

    private static boolean shared(Directive line, Collector collector) {
        if (line.args().size() > 1) {
            throw line.wrongArguments();
        }
        if (collector != Collector.ZIPKIN) {
            throw line.problem("client_server requires the endpoint type zipkin");
        }
        String text = line.args().isEmpty() ? "true" : line.args().getFirst().text();
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default -> throw line.problem("\"" + text + "\" is neither true nor false");
        };
    }

    private static Sending sending(
            Directive directive, Directive line, Sending before, Collector collector) {
        return switch (line.word()) {
            case "zipkin_max_backlog_size" ->
                    new Sending(
                            size(line, Sending.DEFAULT.waiting()),
                            before.batch(),
                            before.interval(),
                            before.analyzed());
            case "zipkin_max_batch_size" ->
                    new Sending(
                            before.waiting(),
                            size(line, Sending.DEFAULT.batch()),
                            before.interval(),
                            before.analyzed());
            case "zipkin_max_batch_interval" -> {
                Duration interval = Words.duration(only(line));
                yield new Sending(
                        before.waiting(),
                        before.batch(),
                        interval.isZero() ? Sending.DEFAULT.interval() : interval,
                        before.analyzed());
            }
            case "datadog_analytics_rate" ->
                    new Sending(
                            before.waiting(),
                            before.batch(),
                            before.interval(),
                            rate(line, collector));
            default -> throw directive.unknown(line);
        };
    }

    /**
 * Parses a size. As in CoreDNS, zero selects the default.
 */
    private static int size(Directive line, int otherwise) {
        int size = Words.number(only(line), 0, Integer.MAX_VALUE);
        return size == 0 ? otherwise : size;
    }

    private static double rate(Directive line, Collector collector) {
        if (line.args().size() > 1) {
            throw line.wrongArguments();
        }
        if (collector != Collector.DATADOG) {
            throw line.problem("datadog_analytics_rate requires the endpoint type datadog");
        }
        String text = line.args().isEmpty() ? "0" : line.args().getFirst().text();
        try {
            double rate = Double.parseDouble(text);
            if (rate >= 0 && rate <= 1) {
                return rate;
            }
        } catch (NumberFormatException e) {
            throw line.problem("\"" + text + "\" is not a number");
        }
        throw line.problem("datadog analytics rate must be between 0 and 1, not " + text);
    }

    private static Token only(Directive line) {
        if (line.args().size() != 1) {
            throw line.wrongArguments();
        }
        return line.args().getFirst();
    }
}

package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.trace.TraceSettings.Collector;
import dev.portolan.dns.plugin.trace.TraceSettings.ExportOptions;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code trace [TYPE] [ENDPOINT] { every N; service NAME;
 * client_server [BOOL]; datadog_analytics_rate RATE; zipkin_max_backlog_size N;
 * zipkin_max_batch_size N; zipkin_max_batch_interval DURATION }}.
 */
public final class TraceSetup implements PluginSetup {
    private static final String DEFAULT_SERVICE = "coredns";

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        TraceSettings settings = parseSettings(input.singleDirective());
        var plugin = new TracePlugin(settings);
        input.context().addStartupTask(plugin::start);
        return Optional.of(plugin);
    }

    private static TraceSettings parseSettings(Directive directive) {
        List<CorefileToken> args = directive.args();
        directive.requireArgs(0, 2);
        Collector collector = args.size() == 2 ? parseCollector(args.getFirst()) : Collector.ZIPKIN;
        URI url =
                args.isEmpty()
                        ? URI.create("http://localhost:9411/api/v2/spans")
                        : parseEndpoint(collector, args.getLast());
        long sampleEvery = 1;
        String service = DEFAULT_SERVICE;
        boolean sharesClientSpan = false;
        ExportOptions defaults = ExportOptions.DEFAULT;
        int queueSize = defaults.maxQueueSize();
        int batchSize = defaults.maxBatchSize();
        Duration interval = defaults.batchInterval();
        double analyticsRate = defaults.analyticsRate();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "every" ->
                        sampleEvery = DirectiveArguments.integer(line, 0, Integer.MAX_VALUE);
                case "service" -> service = line.singleArg();
                case "client_server" -> sharesClientSpan = parseClientServer(line, collector);
                // Despite their names, the zipkin_max_* options apply to every collector.
                case "zipkin_max_backlog_size" ->
                        queueSize = parseSize(line, defaults.maxQueueSize());
                case "zipkin_max_batch_size" ->
                        batchSize = parseSize(line, defaults.maxBatchSize());
                case "zipkin_max_batch_interval" -> interval = DirectiveArguments.duration(line);
                case "datadog_analytics_rate" ->
                        analyticsRate = parseAnalyticsRate(line, collector);
                default -> throw line.unknownProperty();
            }
        }
        interval = interval.isZero() ? defaults.batchInterval() : interval;
        var export = new ExportOptions(queueSize, batchSize, interval, analyticsRate);
        return new TraceSettings(collector, url, sampleEvery, service, sharesClientSpan, export);
    }

    private static Collector parseCollector(CorefileToken token) {
        return switch (token.text().toLowerCase(Locale.ROOT)) {
            case "zipkin" -> Collector.ZIPKIN;
            case "datadog" -> Collector.DATADOG;
            case "otlp" -> Collector.OTLP;
            default ->
                    throw token.error(
                            "tracing endpoint type '"
                                    + token.text()
                                    + "' is not supported; use zipkin, datadog or otlp (for Jaeger"
                                    + " and the OpenTelemetry Collector)");
        };
    }

    /**
     * Completes an endpoint to the collector's URL. As in CoreDNS, a Zipkin endpoint with a scheme
     * is used unchanged.
     */
    private static URI parseEndpoint(Collector collector, CorefileToken token) {
        String text = token.text();
        boolean hasScheme = text.toLowerCase(Locale.ROOT).matches("https?://.*");
        String base = hasScheme ? text : "http://" + text;
        try {
            URI url = new URI(base);
            if (url.getHost() == null) {
                throw invalidEndpoint(token);
            }
            boolean hasPath = url.getPath() != null && url.getPath().length() > 1;
            return switch (collector) {
                case ZIPKIN -> hasScheme ? url : URI.create(base + "/api/v2/spans");
                case DATADOG -> URI.create(origin(url, 8126) + "/v0.3/traces");
                case OTLP -> hasPath ? url : URI.create(origin(url, 4318) + "/v1/traces");
            };
        } catch (URISyntaxException e) {
            throw invalidEndpoint(token);
        }
    }

    private static String origin(URI url, int defaultPort) {
        int port = url.getPort() < 0 ? defaultPort : url.getPort();
        return url.getScheme() + "://" + url.getHost() + ":" + port;
    }

    private static RuntimeException invalidEndpoint(CorefileToken token) {
        return token.error(
                "invalid endpoint \""
                        + token.text()
                        + "\": expected HOST:PORT or http://HOST:PORT");
    }

    /**
     * Parses {@code client_server}, which makes a query's span reuse the client's span ID instead
     * of becoming its child. Zipkin merges the two spans.
     */
    private static boolean parseClientServer(Directive line, Collector collector) {
        line.requireArgs(0, 1);
        if (collector != Collector.ZIPKIN) {
            throw line.error("client_server requires the endpoint type zipkin");
        }
        String text = line.args().isEmpty() ? "true" : line.args().getFirst().text();
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default -> throw line.error("\"" + text + "\" is neither true nor false");
        };
    }

    /** Parses a size. As in CoreDNS, zero selects the default. */
    private static int parseSize(Directive line, int defaultSize) {
        int size = DirectiveArguments.integer(line, 0, Integer.MAX_VALUE);
        return size == 0 ? defaultSize : size;
    }

    private static double parseAnalyticsRate(Directive line, Collector collector) {
        line.requireArgs(0, 1);
        if (collector != Collector.DATADOG) {
            throw line.error("datadog_analytics_rate requires the endpoint type datadog");
        }
        String text = line.args().isEmpty() ? "0" : line.args().getFirst().text();
        try {
            double rate = Double.parseDouble(text);
            if (rate >= 0 && rate <= 1) {
                return rate;
            }
        } catch (NumberFormatException e) {
            throw line.error("\"" + text + "\" is not a number");
        }
        throw line.error("datadog analytics rate must be between 0 and 1, not " + text);
    }
}

package dev.portolan.dns.plugin.prometheus;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.plugin.ServerContext.HttpContent;
import dev.portolan.dns.plugin.ServerContext.HttpEndpoint;
import dev.portolan.dns.plugin.SetupInput;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Parses the Corefile directive {@code prometheus [ADDRESS] { runtime_metrics }} and serves {@code
 * /metrics} in the Prometheus text format.
 */
public final class PrometheusSetup implements PluginSetup {
    private static final int DEFAULT_PORT = 9153;
    private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        ServerContext context = input.context();
        PrometheusMeterRegistry registry = input.services().registry();
        for (Directive line : directive.block()) {
            if (!line.keyword().equals("runtime_metrics")) {
                throw line.error(
                        line.keyword() + " is not available in Portolan: remove this option");
            }
            line.requireNoArgs();
            context.addTask(() -> ProcessMetrics.registerJvmMetrics(registry));
        }
        directive.requireArgs(0, 1);
        InetSocketAddress address =
                directive.args().isEmpty()
                        ? new InetSocketAddress("localhost", DEFAULT_PORT)
                        : DirectiveArguments.listenAddress(directive.args().getFirst());
        Supplier<HttpContent> scrape =
                () ->
                        new HttpContent(
                                200,
                                CONTENT_TYPE,
                                LegacyForwardMetrics.appendTo(registry.scrape())
                                        + ProcessMetrics.buildInfo()
                                        + ProcessMetrics.versionInfo(context));
        var endpoint = new HttpEndpoint("prometheus", address, "/metrics", scrape);
        if (context.addHttpEndpoint(endpoint)) {
            context.addTask(() -> {
                ProcessMetrics.registerProcessMetrics(registry);
                return ProcessMetrics.registerPluginGauges(
                        context.servedBlocks().stream()
                                .filter(block -> block.plugins().contains("prometheus"))
                                .toList(),
                        registry);
            });
        }
        return Optional.of(new PrometheusPlugin(registry, context.viewName()));
    }
}

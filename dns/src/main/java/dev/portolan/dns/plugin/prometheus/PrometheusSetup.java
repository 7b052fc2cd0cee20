package dev.portolan.dns.plugin.prometheus;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerParts;
import dev.portolan.dns.plugin.ServerParts.Page;
import dev.portolan.dns.plugin.ServerParts.PageContent;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code prometheus [ADDRESS] { runtime_metrics }} and serves {@code /metrics} in the Prometheus text format.
 */
public final class PrometheusSetup implements PluginSetup {
    private static final int DEFAULT_PORT = 9153;
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

    @Override
    public String name() {
        return "prometheus";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        ServerParts parts = input.parts();
        PrometheusMeterRegistry registry = input.services().registry();
        for (Directive line : directive.block()) {
            if (!line.word().equals("runtime_metrics")) {
                throw line.problem(line.word() + " is not available in Portolan: remove this option");
            }
            if (!line.args().isEmpty()) {
                throw line.wrongArguments();
            }
            parts.task(() -> ProcessMetrics.showRuntime(registry));
        }
        if (directive.args().size() > 1) {
            throw directive.wrongArguments();
        }
        InetSocketAddress address =
                directive.args().isEmpty()
                        ? new InetSocketAddress("localhost", DEFAULT_PORT)
                        : Words.listen(directive.args().getFirst());
        var page =
                new Page(
                        "prometheus",
                        address,
                        "/metrics",
                        () ->
                                new PageContent(
                                        200,
                                        TEXT,
                                        FormerNames.addTo(registry.scrape())
                                                + ProcessMetrics.buildInfo()
                                                + ProcessMetrics.versionInfo(parts)));
        if (parts.page(page)) {
            parts.task(() -> {
                ProcessMetrics.describe(registry);
                return ProcessMetrics.showPlugins(
                        parts.served().stream()
                                .filter(block -> block.plugins().contains(name()))
                                .toList(),
                        registry);
            });
        }
        return Optional.of(new PrometheusPlugin(registry, parts.viewName()));
    }
}

package dev.portolan.dns.plugin.errors;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;

import org.slf4j.Logger;

import java.util.List;

/**
 * The {@code errors} plugin. Logs each response that carries an error message, in CoreDNS's format.
 */
final class ErrorsPlugin implements Plugin {
    private final List<ErrorConsolidator> consolidators;
    private final Logger log;

    /**
     * Creates the plugin.
     *
     * @param consolidators the consolidators in order; only the first match counts an error
     */
    ErrorsPlugin(List<ErrorConsolidator> consolidators, Logger log) {
        this.consolidators = List.copyOf(consolidators);
        this.log = log;
    }

    @Override
    public String name() {
        return "errors";
    }

    /** Returns a constant, because this plugin never invalidates the listener's response cache. */
    @Override
    public long cacheVersion() {
        return 0;
    }

    @Override
    public boolean observes() {
        return true;
    }

    @Override
    public boolean observesCacheHits() {
        return false;
    }

    @Override
    public void observe(DnsExchange exchange) {
        String error = exchange.reply().error();
        if (error.isEmpty()) {
            return;
        }
        Query query = exchange.request().query();
        String line =
                "plugin/errors: %d %s %s: %s"
                        .formatted(
                                exchange.reply().code(),
                                query.name().lowerCase(),
                                RecordType.name(query.type()),
                                error);
        if (consolidators.stream()
                .noneMatch(consolidator -> consolidator.tryConsolidate(error, line))) {
            log.error("{}", line);
        }
    }

    /** Logs all pending summaries. */
    void flush() {
        consolidators.forEach(ErrorConsolidator::flush);
    }
}

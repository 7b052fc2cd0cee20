package dev.portolan.dns.plugin.errors;

import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;

import org.slf4j.Logger;

import java.util.List;

/**
 * The {@code errors} plugin. Logs each response that carries an error message, in CoreDNS's format.
 */
final class ErrorsPlugin implements Plugin {
    private final List<Consolidation> consolidations;
    private final Logger log;

    /**
 * Creates the plugin.
 * @param consolidations the consolidators in order; only the first match counts an error
 */
    ErrorsPlugin(List<Consolidation> consolidations, Logger log) {
        this.consolidations = List.copyOf(consolidations);
        this.log = log;
    }

    @Override
    public String name() {
        return "errors";
    }

    @Override
    public long version() {
        return 0;
    }

    @Override
    public boolean observes() {
        return true;
    }

    @Override
    public boolean observesRepeats() {
        return false;
    }

    @Override
    public void observe(Exchange exchange) {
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
        if (consolidations.stream().noneMatch(group -> group.take(error, line))) {
            log.error("{}", line);
        }
    }

    /**
 * Logs all pending summaries.
 */
    void finish() {
        consolidations.forEach(Consolidation::tell);
    }
}

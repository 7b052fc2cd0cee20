package dev.portolan.dns.plugin.file;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ZoneChangeNotifier;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.ZoneTable;

import java.util.Optional;

/** The {@code file} plugin. Answers authoritatively from zone files. */
final class FilePlugin implements Plugin {
    private final ZoneTable<ServedZone> zones;
    private final ZoneChangeNotifier changes;

    /** A zone file and the responder configured by its directive. */
    record ServedZone(ZoneFileLoader loader, ZoneResponder responder) {}

    /**
     * Creates the plugin.
     *
     * @param changes counts zone reloads, which change the plugin's {@link #cacheVersion}
     */
    FilePlugin(ZoneTable<ServedZone> zones, ZoneChangeNotifier changes) {
        this.zones = zones;
        this.changes = changes;
    }

    @Override
    public String name() {
        return "file";
    }

    @Override
    public long cacheVersion() {
        return changes.count();
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Optional<ServedZone> served = zones.find(request.query().name());
        return served.isEmpty()
                ? next.handle(request)
                : served.get().responder().respond(request, served.get().loader().zone(), next);
    }
}

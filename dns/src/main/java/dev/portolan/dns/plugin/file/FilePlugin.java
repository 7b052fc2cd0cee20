package dev.portolan.dns.plugin.file;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ZoneChanges;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.ZoneTable;

import java.util.Optional;

/**
 * The {@code file} plugin. Answers authoritatively from zone files.
 */
final class FilePlugin implements Plugin {
    private final ZoneTable<Served> zones;
    private final ZoneChanges changes;

    /**
 * A zone file and the responder configured by its directive.
 */
    record Served(ZoneOfFile source, ZoneReplies replies) {}

    /**
 * Creates the plugin.
 * @param changes counts zone reloads, which change the plugin's {@link #version}
 */
    FilePlugin(ZoneTable<Served> zones, ZoneChanges changes) {
        this.zones = zones;
        this.changes = changes;
    }

    @Override
    public String name() {
        return "file";
    }

    @Override
    public long version() {
        return changes.count();
    }

    @Override
    public Reply serve(Request request, Handler next) {
        Optional<Served> served = zones.find(request.query().name());
        return served.isEmpty()
                ? next.handle(request)
                : served.get().replies().reply(request, served.get().source().zone(), next);
    }
}

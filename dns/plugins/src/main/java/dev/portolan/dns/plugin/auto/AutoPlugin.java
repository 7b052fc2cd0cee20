package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneFileLoader;
import dev.portolan.dns.plugin.file.ZoneResponder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;
import java.util.Optional;

/**
 * The {@code auto} plugin. Answers from the zone files found in the configured directories, and
 * refuses a name that a directive covers but no file does.
 */
final class AutoPlugin implements Plugin {
    private final List<ServedDirectory> directories;

    /**
     * The directory of one {@code auto} directive.
     *
     * @param zones the directive's zones; names outside them are not served, even if the directory
     *     has a file for them
     */
    record ServedDirectory(
            List<DomainName> zones, ZoneDirectory directory, ZoneResponder responder) {
        boolean covers(DomainName name) {
            return name.isWithinAny(zones);
        }
    }

    AutoPlugin(List<ServedDirectory> directories) {
        this.directories = List.copyOf(directories);
    }

    @Override
    public String name() {
        return "auto";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        boolean isCovered = false;
        for (ServedDirectory entry : directories) {
            if (entry.covers(name)) {
                isCovered = true;
                Optional<ZoneFileLoader> source = entry.directory().zones().find(name);
                if (source.isPresent()) {
                    return entry.responder().respond(request, source.get().zone(), next);
                }
            }
        }
        return isCovered ? Reply.failure(ResponseCode.REFUSED, name(), "") : next.handle(request);
    }
}

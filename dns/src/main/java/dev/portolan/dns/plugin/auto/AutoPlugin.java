package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneOfFile;
import dev.portolan.dns.plugin.file.ZoneReplies;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;
import java.util.Optional;

/**
 * The {@code auto} plugin. Answers from the zone files found in the configured directories, and refuses a name that a directive covers but no file does.
 */
final class AutoPlugin implements Plugin {
    private final List<Served> folders;

    /**
 * The directory of one {@code auto} directive.
 * @param zones the directive's zones; names outside them are not served, even if the directory has a file for them
 */
    record Served(List<DomainName> zones, ZoneFolder folder, ZoneReplies replies) {
        boolean wants(DomainName name) {
            for (DomainName zone : zones) {
                if (name.isWithin(zone)) {
                    return true;
                }
            }
            return false;
        }
    }

    AutoPlugin(List<Served> folders) {
        this.folders = List.copyOf(folders);
    }

    @Override
    public String name() {
        return "auto";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        DomainName name = request.query().name();
        boolean isWanted = false;
        for (Served served : folders) {
            if (served.wants(name)) {
                isWanted = true;
                Optional<ZoneOfFile> source = served.folder().zones().find(name);
                if (source.isPresent()) {
                    return served.replies().reply(request, source.get().zone(), next);
                }
            }
        }
        return isWanted ? Reply.failure(ResponseCode.REFUSED, name(), "") : next.handle(request);
    }
}

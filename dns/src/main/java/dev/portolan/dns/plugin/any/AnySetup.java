package dev.portolan.dns.plugin.any;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.DClass;
import org.xbill.DNS.HINFORecord;
import org.xbill.DNS.Name;

import java.util.List;
import java.util.Optional;

/**
 * Sets up the {@code any} plugin, which answers ANY queries with a single HINFO record (RFC 8482).
 */
public final class AnySetup implements PluginSetup {
    @Override
    public String name() {
        return "any";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        input.bare();
        return Optional.of(new Any());
    }

    private static final class Any implements Plugin {
        private static final long TTL = 8482;
        private static final ResourceRecord OBSOLETE =
                ResourceRecord.of(
                        new HINFORecord(
                                Name.root, DClass.IN, TTL, "ANY obsoleted", "See RFC 8482"));

        @Override
        public String name() {
            return "any";
        }

        @Override
        public long version() {
            return 0;
        }

        @Override
        public Reply serve(Request request, Handler next) {
            return request.query().type() == RecordType.ANY
                    ? Reply.bare(ResponseCode.NOERROR, 0, name(), "")
                            .withSections(
                                    List.of(OBSOLETE.withOwner(request.query().name())),
                                    List.of(),
                                    List.of())
                    : next.handle(request);
        }
    }
}

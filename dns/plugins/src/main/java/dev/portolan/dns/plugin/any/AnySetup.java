package dev.portolan.dns.plugin.any;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.QueryHandler;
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
    public Optional<Plugin> setUp(SetupInput input) {
        input.requireNoArguments();
        return Optional.of(new AnyPlugin());
    }

    private static final class AnyPlugin implements Plugin {
        private static final long TTL_SECONDS = 8482;
        private static final ResourceRecord HINFO_ANSWER =
                ResourceRecord.of(
                        new HINFORecord(
                                Name.root,
                                DClass.IN,
                                TTL_SECONDS,
                                "ANY obsoleted",
                                "See RFC 8482"));

        @Override
        public String name() {
            return "any";
        }

        /**
         * Returns a constant, because this plugin never invalidates the listener's response cache.
         */
        @Override
        public long cacheVersion() {
            return 0;
        }

        @Override
        public Reply serve(Request request, QueryHandler next) {
            return request.query().type() == RecordType.ANY
                    ? Reply.empty(ResponseCode.NOERROR, 0, name(), "")
                            .withSections(
                                    List.of(HINFO_ANSWER.withOwner(request.query().name())),
                                    List.of(),
                                    List.of())
                    : next.handle(request);
        }
    }
}

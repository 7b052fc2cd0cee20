package dev.portolan.dns.plugin.whoami;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.List;
import java.util.Optional;

/**
 * Sets up the {@code whoami} plugin, which returns the client's address and port in the additional
 * section.
 */
public final class WhoamiSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        directive.requireNoArgs();
        directive.requireNoBlock();
        return Optional.of(new WhoamiPlugin());
    }

    private static final class WhoamiPlugin implements Plugin {
        @Override
        public String name() {
            return "whoami";
        }

        @Override
        public Reply serve(Request request, QueryHandler next) {
            DomainName name = request.query().name();
            String protocol = request.transport() == DnsTransport.TCP ? "_tcp" : "_udp";
            byte[] address = request.client().getAddress().getAddress();
            ResourceRecord addressRecord = ResourceRecord.address(name, 0, address);
            List<ResourceRecord> additional =
                    name.length() + 1 + protocol.length() > DomainName.MAX_LENGTH
                            ? List.of(addressRecord)
                            : List.of(
                                    addressRecord,
                                    portRecord(name, protocol, request.client().getPort()));
            return Reply.answer(name(), List.of(), additional).forThisClientOnly();
        }

        private static ResourceRecord portRecord(DomainName name, String protocol, int port) {
            return ResourceRecord.srv(
                    DomainName.below(name, protocol), 0, 0, 0, port, DomainName.ROOT);
        }
    }
}

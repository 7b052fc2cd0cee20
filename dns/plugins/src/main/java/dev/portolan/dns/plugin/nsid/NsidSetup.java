package dev.portolan.dns.plugin.nsid;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.LocalHostName;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Reply;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Sets up {@code nsid [DATA...]}, which adds the name server identifier to a response if the query
 * requests it (RFC 5001).
 */
public final class NsidSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        directive.requireNoBlock();
        String data =
                directive.args().isEmpty()
                        ? LocalHostName.get()
                        : String.join(" ", directive.argValues());
        return Optional.of(new NsidPlugin(data));
    }

    private static final class NsidPlugin implements Plugin {
        private final EdnsOption identifier;

        private NsidPlugin(String data) {
            this.identifier =
                    new EdnsOption(EdnsOption.NSID, data.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String name() {
            return "nsid";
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
            Reply reply = next.handle(request);
            return request.query().option(EdnsOption.NSID).isPresent()
                    ? reply.with(identifier)
                    : reply;
        }
    }
}

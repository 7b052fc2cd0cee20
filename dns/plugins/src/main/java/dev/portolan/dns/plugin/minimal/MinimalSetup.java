package dev.portolan.dns.plugin.minimal;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.ReplyKind;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.Reply;

import java.util.List;
import java.util.Optional;

/**
 * Sets up the {@code minimal} plugin, which strips the authority and additional sections from
 * positive responses.
 */
public final class MinimalSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        input.requireNoArguments();
        return Optional.of(new MinimalPlugin());
    }

    private static final class MinimalPlugin implements Plugin {
        @Override
        public String name() {
            return "minimal";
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
            boolean alreadyMinimal = reply.authority().isEmpty() && reply.additional().isEmpty();
            return alreadyMinimal || ReplyKind.of(request.query(), reply) != ReplyKind.POSITIVE
                    ? reply
                    : reply.withSections(reply.answers(), List.of(), List.of());
        }
    }
}

package dev.portolan.dns.plugin.minimal;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ReplyKind;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.Reply;

import java.util.List;
import java.util.Optional;

/**
 * Sets up the {@code minimal} plugin, which strips the authority and additional sections from positive responses.
 */
public final class MinimalSetup implements PluginSetup {
    @Override
    public String name() {
        return "minimal";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        input.bare();
        return Optional.of(new Minimal());
    }

    private static final class Minimal implements Plugin {
        @Override
        public String name() {
            return "minimal";
        }

        @Override
        public long version() {
            return 0;
        }

        @Override
        public Reply serve(Request request, Handler next) {
            Reply reply = next.handle(request);
            boolean isBare = reply.authority().isEmpty() && reply.additional().isEmpty();
            return isBare || ReplyKind.of(request.query(), reply) != ReplyKind.POSITIVE
                    ? reply
                    : reply.withSections(reply.answers(), List.of(), List.of());
        }
    }
}

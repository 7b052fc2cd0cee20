package dev.portolan.dns.plugin.multisocket;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code multisocket [N]}, which sets the number of UDP sockets per
 * address. The default is one per CPU.
 */
public final class MultisocketSetup implements PluginSetup {
    private static final int MAX_SOCKETS = 1024;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.directives().getFirst();
        if (input.directives().size() > 1
                || directive.args().size() > 1
                || !directive.block().isEmpty()) {
            throw directive.wrongArguments();
        }
        int sockets =
                directive.args().isEmpty()
                        ? Runtime.getRuntime().availableProcessors()
                        : parseSocketCount(directive);
        input.context().configureListeners(options -> options.withUdpSockets(sockets));
        return Optional.empty();
    }

    private static int parseSocketCount(Directive directive) {
        String problem = "invalid num sockets: \"" + directive.singleArg() + "\"";
        int count = DirectiveArguments.parse(directive.singleToken(), Integer::parseInt, problem);
        if (count < 1) {
            throw directive.error("num sockets can not be zero or negative: " + count);
        }
        if (count > MAX_SOCKETS) {
            throw directive.error("num sockets exceeds maximum (" + MAX_SOCKETS + "): " + count);
        }
        return count;
    }
}

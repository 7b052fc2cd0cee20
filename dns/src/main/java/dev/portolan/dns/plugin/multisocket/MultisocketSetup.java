package dev.portolan.dns.plugin.multisocket;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code multisocket [N]}, which sets the number of UDP sockets per address. The default is one per CPU.
 */
public final class MultisocketSetup implements PluginSetup {
    private static final int MOST = 1024;

    @Override
    public String name() {
        return "multisocket";
    }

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
                        : number(directive);
        input.parts().listen(how -> how.withUdpSockets(sockets));
        return Optional.empty();
    }

    private static int number(Directive directive) {
        int number;
        try {
            number = Integer.parseInt(directive.onlyWord());
        } catch (NumberFormatException e) {
            throw directive.problem("invalid num sockets: \"" + directive.onlyWord() + "\"");
        }
        if (number < 1) {
            throw directive.problem("num sockets can not be zero or negative: " + number);
        }
        if (number > MOST) {
            throw directive.problem("num sockets exceeds maximum (" + MOST + "): " + number);
        }
        return number;
    }
}

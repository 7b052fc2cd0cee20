package dev.portolan.dns.plugin.bufsize;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code bufsize [BYTES]}, which caps the EDNS UDP payload size that clients advertise.
 */
public final class BufsizeSetup implements PluginSetup {
    /**
 * The size that DNS Flag Day 2020 recommends to avoid IP fragmentation.
 */
    private static final int DEFAULT = 1232;

    private static final int LEAST = 512;
    private static final int MOST = 4096;

    @Override
    public String name() {
        return "bufsize";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        if (directive.args().size() > 1 || !directive.block().isEmpty()) {
            throw directive.wrongArguments();
        }
        int bytes =
                directive.args().isEmpty()
                        ? DEFAULT
                        : Words.number(directive.args().getFirst(), LEAST, MOST);
        input.parts().terms(terms -> terms.withPayload(bytes));
        return Optional.empty();
    }
}

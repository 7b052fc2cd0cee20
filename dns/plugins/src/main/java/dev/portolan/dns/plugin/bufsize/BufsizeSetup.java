package dev.portolan.dns.plugin.bufsize;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code bufsize [BYTES]}, which caps the EDNS UDP payload size that
 * clients advertise.
 */
public final class BufsizeSetup implements PluginSetup {
    /** The size that DNS Flag Day 2020 recommends to avoid IP fragmentation. */
    private static final int DEFAULT_BYTES = 1232;

    private static final int MIN_BYTES = 512;
    private static final int MAX_BYTES = 4096;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        directive.requireArgs(0, 1);
        directive.requireNoBlock();
        int bytes =
                directive.args().isEmpty()
                        ? DEFAULT_BYTES
                        : DirectiveArguments.integer(
                                directive.args().getFirst(), MIN_BYTES, MAX_BYTES);
        input.context().configureBlock(current -> current.withMaxUdpBytes(bytes));
        return Optional.empty();
    }
}

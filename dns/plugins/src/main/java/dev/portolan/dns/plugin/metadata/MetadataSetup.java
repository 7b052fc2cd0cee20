package dev.portolan.dns.plugin.metadata;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code metadata [ZONES...]}, which enables query metadata for these
 * zones.
 */
public final class MetadataSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        if (!directive.block().isEmpty()) {
            throw directive.block().getFirst().unknownProperty();
        }
        input.context().enableMetadata(input.zonesOrBlock(directive.args()));
        return Optional.empty();
    }
}

package dev.portolan.dns.plugin.geoip;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Parses the Corefile directive {@code geoip DBFILE { edns-subnet }} and opens the database. */
public final class GeoIpSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        Path file = input.resolvePath(directive.singleArg());
        boolean useClientSubnet = false;
        for (Directive line : directive.block()) {
            if (!line.keyword().equals("edns-subnet")) {
                throw line.unknownProperty();
            }
            line.requireNoArgs();
            useClientSubnet = true;
        }
        try {
            return Optional.of(new GeoIpPlugin(GeoIpDatabase.open(file), useClientSubnet));
        } catch (IOException e) {
            throw directive.error("failed to open database file " + file + ": " + e.getMessage());
        }
    }
}

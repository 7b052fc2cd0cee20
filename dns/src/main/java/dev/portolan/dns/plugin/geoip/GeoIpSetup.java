package dev.portolan.dns.plugin.geoip;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code geoip DBFILE { edns-subnet }} and opens the database.
 */
public final class GeoIpSetup implements PluginSetup {
    @Override
    public String name() {
        return "geoip";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        Path file = input.path(directive.onlyWord());
        boolean subnet = false;
        for (Directive line : directive.block()) {
            if (!line.word().equals("edns-subnet")) {
                throw directive.unknown(line);
            }
            if (!line.args().isEmpty()) {
                throw line.wrongArguments();
            }
            subnet = true;
        }
        try {
            return Optional.of(new GeoIpPlugin(NetworkDatabase.open(file), subnet));
        } catch (IOException e) {
            throw directive.problem("failed to open database file " + file + ": " + e.getMessage());
        }
    }
}

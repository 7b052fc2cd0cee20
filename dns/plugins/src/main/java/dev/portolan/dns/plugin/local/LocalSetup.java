package dev.portolan.dns.plugin.local;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;

/** Parses the Corefile directive {@code local { localhost_prefix on|off }}. */
public final class LocalSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        boolean answersPrefix = true;
        for (Directive directive : input.directives()) {
            directive.requireNoArgs();
            for (Directive line : directive.block()) {
                if (!line.keyword().equals("localhost_prefix")) {
                    throw line.unknownProperty();
                }
                answersPrefix =
                        switch (line.singleArg()) {
                            case "on" -> true;
                            case "off" -> false;
                            default -> throw line.error("localhost_prefix must be on or off");
                        };
            }
        }
        return Optional.of(new LocalPlugin(answersPrefix, input.services().registry()));
    }
}

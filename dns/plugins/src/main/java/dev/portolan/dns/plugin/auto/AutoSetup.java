package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.PeriodicPluginTask;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.file.FileSetup;
import dev.portolan.dns.plugin.file.ZoneResponder;
import dev.portolan.dns.wire.DomainName;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Parses the Corefile directive {@code auto [ZONES...] { directory DIR [REGEXP ORIGIN]; reload
 * DURATION; fallthrough [ZONES...] }}, which appears once per directory.
 */
public final class AutoSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<AutoPlugin.ServedDirectory> directories = new ArrayList<>();
        for (Directive directive : input.directives()) {
            directories.add(setUpDirectory(input, directive));
        }
        return Optional.of(new AutoPlugin(directories));
    }

    private AutoPlugin.ServedDirectory setUpDirectory(SetupInput input, Directive directive) {
        Optional<Path> path = Optional.empty();
        ZoneFilePattern filePattern = ZoneFilePattern.DEFAULT;
        Duration reload = FileSetup.DEFAULT_RELOAD_INTERVAL;
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "directory" -> {
                    if (line.args().size() != 1 && line.args().size() != 3) {
                        throw line.wrongArguments();
                    }
                    path = Optional.of(input.resolvePath(line.args().getFirst().text()));
                    if (line.args().size() == 3) {
                        filePattern = parseFilePattern(line.args().get(1), line.args().get(2));
                    }
                }
                case "reload" -> reload = DirectiveArguments.duration(line);
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                // Accepted and ignored, as in CoreDNS: this server always resolves CNAME targets
                // itself.
                case "upstream" -> {}
                default -> throw line.unknownProperty();
            }
        }
        if (path.isEmpty()) {
            throw directive.error("directory is required");
        }
        var directory = new ZoneDirectory(path.get(), filePattern, input.context().zoneChanges());
        Duration reloadInterval = reload;
        input.context().beforeServing(directory::rescan);
        input.context()
                .addTask(() -> {
                    directory
                            .zones()
                            .values()
                            .forEach(zone -> input.context().zoneChanges().publish(zone.origin()));
                    return PeriodicPluginTask.every(reloadInterval, "dns-auto", directory::rescan);
                });
        return new AutoPlugin.ServedDirectory(
                input.zonesOrBlock(directive.args()),
                directory,
                new ZoneResponder("auto", fallthrough, input.rules()));
    }

    private static ZoneFilePattern parseFilePattern(CorefileToken pattern, CorefileToken origin) {
        try {
            Pattern compiled = Pattern.compile(pattern.text());
            if (compiled.matcher("").groupCount() == 0) {
                throw pattern.error(
                        "\"" + pattern.text() + "\" needs a capturing group, as in db\\.(.*)");
            }
            return new ZoneFilePattern(compiled, origin.text());
        } catch (PatternSyntaxException e) {
            throw pattern.error(String.valueOf(e.getMessage()));
        }
    }
}

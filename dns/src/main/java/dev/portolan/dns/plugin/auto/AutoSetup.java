package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.Repeated;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.file.FileSetup;
import dev.portolan.dns.plugin.file.ZoneReplies;
import dev.portolan.dns.wire.DomainName;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Parses the Corefile directive {@code auto [ZONES...] { directory DIR [REGEXP ORIGIN]; reload DURATION; fallthrough [ZONES...] }}, which appears once per directory.
 */
public final class AutoSetup implements PluginSetup {
    @Override
    public String name() {
        return "auto";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<AutoPlugin.Served> folders = new ArrayList<>();
        for (Directive directive : input.directives()) {
            folders.add(folder(input, directive));
        }
        return Optional.of(new AutoPlugin(folders));
    }

    private AutoPlugin.Served folder(SetupInput input, Directive directive) {
        Optional<Path> path = Optional.empty();
        ZoneFileNames names = ZoneFileNames.DEFAULT;
        Duration reload = FileSetup.DEFAULT_RELOAD;
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "directory" -> {
                    if (line.args().size() != 1 && line.args().size() != 3) {
                        throw line.wrongArguments();
                    }
                    path = Optional.of(input.path(line.args().getFirst().text()));
                    if (line.args().size() == 3) {
                        names = names(line.args().get(1), line.args().get(2));
                    }
                }
                case "reload" -> {
                    line.onlyWord();
                    reload = Words.duration(line.args().getFirst());
                }
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                // Accepted and ignored, as in CoreDNS: this server always resolves CNAME targets
                // itself.
                case "upstream" -> {}
                default -> throw directive.unknown(line);
            }
        }
        if (path.isEmpty()) {
            throw directive.problem("directory is required");
        }
        var folder = new ZoneFolder(path.get(), names, input.parts().zoneChanges());
        Duration pause = reload;
        input.parts().beforeServing(folder::look);
        input.parts()
                .task(() -> {
                    folder.zones()
                            .values()
                            .forEach(zone -> input.parts().zoneChanges().changed(zone.origin()));
                    return Repeated.every(pause, "dns-auto", folder::look);
                });
        return new AutoPlugin.Served(
                input.zonesOrBlock(directive.args()),
                folder,
                new ZoneReplies(name(), fallthrough, input.rules()));
    }

    private static ZoneFileNames names(Token pattern, Token origin) {
        try {
            Pattern compiled = Pattern.compile(pattern.text());
            if (compiled.matcher("").groupCount() == 0) {
                throw Words.problem(
                        pattern, "\"" + pattern.text() + "\" needs a capturing group, as in db\\.(.*)");
            }
            return new ZoneFileNames(compiled, origin.text());
        } catch (PatternSyntaxException e) {
            throw Words.problem(pattern, String.valueOf(e.getMessage()));
        }
    }
}

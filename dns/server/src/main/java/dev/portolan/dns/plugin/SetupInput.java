package dev.portolan.dns.plugin;

import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.ServerKey;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.AnswerRules;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The input of {@link PluginSetup#setUp} for one server block.
 *
 * @param directives all occurrences of the plugin's directive in the block; never empty
 * @param blockZones the zones of the block
 * @param services the process-wide dependencies
 * @param context receives the plugin's tasks, endpoints and server settings
 */
public record SetupInput(
        List<Directive> directives,
        List<DomainName> blockZones,
        PluginServices services,
        ServerContext context) {
    public SetupInput {
        directives = List.copyOf(directives);
        blockZones = List.copyOf(blockZones);
    }

    /**
     * Returns the directive.
     *
     * @throws CorefileException if it occurs more than once in the block
     */
    public Directive singleDirective() {
        if (directives.size() > 1) {
            throw directives.get(1).error("this plugin can only be used once per Server Block");
        }
        return directives.getFirst();
    }

    /** Rejects the directive if it has arguments or a block. */
    public void requireNoArguments() {
        for (Directive directive : directives) {
            directive.requireNoArgs();
            directive.requireNoBlock();
        }
    }

    /**
     * Returns the behavior to follow where CoreDNS and the RFCs disagree: that of the RFCs if the
     * block has the {@code strict} directive, otherwise that of CoreDNS.
     */
    public AnswerRules rules() {
        return context.shared(AnswerRules.class).get().orElse(AnswerRules.COREDNS);
    }

    /** Resolves a file name against the block's {@code root} directory. */
    public Path resolvePath(String name) {
        return context.root().resolve(name);
    }

    /** Parses zone arguments, such as those of {@code fallthrough}. Defaults to the root zone. */
    public List<DomainName> zonesOrAll(List<CorefileToken> args) {
        return args.isEmpty() ? List.of(DomainName.ROOT) : zonesOrBlock(args);
    }

    /** Parses zone arguments. Defaults to the zones of the block. */
    public List<DomainName> zonesOrBlock(List<CorefileToken> args) {
        if (args.isEmpty()) {
            return blockZones;
        }
        List<DomainName> zones = new ArrayList<>();
        for (CorefileToken arg : args) {
            zones.addAll(DirectiveArguments.parse(arg, ServerKey::zonesOf));
        }
        return List.copyOf(zones);
    }
}

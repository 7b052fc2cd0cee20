package dev.portolan.dns.plugin;

import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Problem;
import dev.portolan.dns.corefile.ServerKey;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.Rules;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The input of {@link PluginSetup#setUp} for one server block.
 * @param directives all occurrences of the plugin's directive in the block; never empty
 * @param blockZones the zones of the block
 * @param services the process-wide dependencies
 * @param parts receives the plugin's tasks, endpoints and server settings
 */
public record SetupInput(
        List<Directive> directives,
        List<DomainName> blockZones,
        Services services,
        ServerParts parts) {
    public SetupInput {
        directives = List.copyOf(directives);
        blockZones = List.copyOf(blockZones);
    }

    /**
 * Returns the directive.
 * @throws CorefileException if it occurs more than once in the block
 */
    public Directive only() {
        if (directives.size() > 1) {
            throw directives.get(1).problem("this plugin can only be used once per Server Block");
        }
        return directives.getFirst();
    }

    /**
 * Rejects the directive if it has arguments or a block.
 */
    public void bare() {
        for (Directive directive : directives) {
            if (!directive.args().isEmpty() || !directive.block().isEmpty()) {
                throw directive.wrongArguments();
            }
        }
    }

    /**
 * Returns the rules for this block: those of the RFCs with {@code strict}, otherwise those of CoreDNS.
 */
    public Rules rules() {
        return parts.offered(Rules.class).get().orElse(Rules.COREDNS);
    }

    /**
 * Resolves a file name against the block's {@code root} directory.
 */
    public Path path(String name) {
        return parts.root().resolve(name);
    }

    /**
 * Parses zone arguments, such as those of {@code fallthrough}. Defaults to the root zone.
 */
    public List<DomainName> zonesOrAll(List<Token> args) {
        return args.isEmpty() ? List.of(DomainName.ROOT) : zonesOrBlock(args);
    }

    /**
 * Parses zone arguments. Defaults to the zones of the block.
 */
    public List<DomainName> zonesOrBlock(List<Token> args) {
        if (args.isEmpty()) {
            return blockZones;
        }
        List<DomainName> zones = new ArrayList<>();
        for (Token arg : args) {
            try {
                zones.addAll(ServerKey.zonesOf(arg.text()));
            } catch (IllegalArgumentException e) {
                throw new CorefileException(Problem.at(arg, String.valueOf(e.getMessage())));
            }
        }
        return List.copyOf(zones);
    }
}

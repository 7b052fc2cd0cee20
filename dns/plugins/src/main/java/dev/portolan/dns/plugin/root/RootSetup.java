package dev.portolan.dns.plugin.root;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code root DIRECTORY}, the base for relative paths in a server
 * block.
 */
public final class RootSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(RootSetup.class);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        for (Directive directive : input.directives()) {
            String problem = "\"" + directive.singleArg() + "\" is not a valid directory path";
            Path directory = DirectiveArguments.parse(directive.singleToken(), Path::of, problem);
            if (!Files.isDirectory(directory)) {
                log.warn("event=dns-root-missing folder={}", directory);
            }
            input.context().setRoot(directory);
        }
        return Optional.empty();
    }
}

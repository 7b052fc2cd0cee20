package dev.portolan.dns.plugin.tls;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the Corefile directive {@code tls CERT KEY [CA] { client_auth MODE }}.
 */
public final class TlsSetup implements PluginSetup {
    private static final Set<String> ACME =
            Set.of("acme", "email", "ca", "storage", "ca_root", "resolver");

    @Override
    public String name() {
        return "tls";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        if (input.directives().size() > 1) {
            throw input.directives()
                    .get(1)
                    .problem("TLS already configured for this server instance");
        }
        Directive directive = input.only();
        ClientAuthentication clients = ClientAuthentication.NOCERT;
        for (Directive line : directive.block()) {
            if (ACME.contains(line.word()) || line.word().equals("keylog")) {
                throw line.problem(line.word() + " is not available in Portolan: use tls CERT KEY [CA]");
            }
            if (!line.word().equals("client_auth")) {
                throw line.problem("unknown option '" + line.word() + "'");
            }
            String kind = line.onlyWord();
            clients =
                    ClientAuthentication.find(kind)
                            .orElseThrow(() ->
                                    line.problem("unknown authentication type '" + kind + "'"));
        }
        if (directive.args().size() < 2 || directive.args().size() > 3) {
            throw directive.wrongArguments();
        }
        List<Path> files = directive.words().stream().map(input::path).toList();
        try {
            ServerTls tls = ServerTls.read(files, clients);
            input.parts().listen(how -> how.withTls(tls));
        } catch (IOException e) {
            throw Words.problem(directive.args().getFirst(), String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }
}

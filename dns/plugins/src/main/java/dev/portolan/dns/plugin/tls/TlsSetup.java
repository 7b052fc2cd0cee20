package dev.portolan.dns.plugin.tls;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.tls.ReloadingTlsConfig;
import dev.portolan.dns.tls.TlsClientAuthMode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses the Corefile directive {@code tls CERT KEY [CA] { client_auth MODE }}. */
public final class TlsSetup implements PluginSetup {
    private static final Set<String> ACME_OPTIONS =
            Set.of("acme", "email", "ca", "storage", "ca_root", "resolver");

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        if (input.directives().size() > 1) {
            throw input.directives()
                    .get(1)
                    .error("TLS already configured for this server instance");
        }
        Directive directive = input.singleDirective();
        TlsClientAuthMode clientAuth = TlsClientAuthMode.NOCERT;
        for (Directive line : directive.block()) {
            if (ACME_OPTIONS.contains(line.keyword()) || line.keyword().equals("keylog")) {
                throw line.error(
                        line.keyword() + " is not available in Portolan: use tls CERT KEY [CA]");
            }
            if (!line.keyword().equals("client_auth")) {
                throw line.error("unknown option '" + line.keyword() + "'");
            }
            String mode = line.singleArg();
            clientAuth =
                    TlsClientAuthMode.find(mode)
                            .orElseThrow(
                                    () -> line.error("unknown authentication type '" + mode + "'"));
        }
        directive.requireArgs(2, 3);
        List<Path> files = directive.argValues().stream().map(input::resolvePath).toList();
        try {
            ReloadingTlsConfig tls = ReloadingTlsConfig.load(files, clientAuth);
            input.context().configureListeners(options -> options.withTls(tls));
        } catch (IOException e) {
            throw directive.args().getFirst().error(String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }
}

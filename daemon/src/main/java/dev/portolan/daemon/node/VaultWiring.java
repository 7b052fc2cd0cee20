package dev.portolan.daemon.node;

import dev.portolan.config.PortolanConfig;
import dev.portolan.config.SecurityConfig;
import dev.portolan.controller.Controller;
import dev.portolan.integrations.vault.VaultClient;
import dev.portolan.integrations.vault.VaultProbe;
import dev.portolan.model.cluster.ExternalSecretSource;
import dev.portolan.model.control.KeyWrapper;
import dev.portolan.model.resource.ResourceKey;

import io.micrometer.core.instrument.MeterRegistry;

import java.util.Optional;

/** Creates the ports to Vault from the settings. */
public final class VaultWiring {
    private VaultWiring() {}

    /** Returns the wrapper of {@code vault.transitKey}, if that is set. */
    public static Optional<KeyWrapper> keyWrapper(PortolanConfig config) {
        return config.security()
                .vault()
                .flatMap(vault -> vault.transitKey().map(client(vault)::transitKey));
    }

    static ExternalSecretSource secrets(PortolanConfig config) {
        return config.security()
                .vault()
                .<ExternalSecretSource>map(VaultWiring::client)
                .orElse(ExternalSecretSource.NONE);
    }

    static Optional<Controller<ResourceKey>> probe(PortolanConfig config, MeterRegistry registry) {
        return config.security()
                .vault()
                .map(vault ->
                        VaultProbe.of(
                                vault.transitKey().isPresent()
                                        ? () -> EncryptionKeyFile.of(config).read()
                                        : client(vault)::checkToken,
                                registry));
    }

    private static VaultClient client(SecurityConfig.Vault vault) {
        return new VaultClient(vault.address(), vault.tokenFile(), vault.caFile());
    }
}

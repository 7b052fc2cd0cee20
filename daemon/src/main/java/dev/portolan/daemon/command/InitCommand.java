package dev.portolan.daemon.command;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.PrivateFiles;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.command.OutputOptions;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.node.AccessTokens;
import dev.portolan.daemon.node.AdminKubeconfig;
import dev.portolan.daemon.node.ControlNodeLayout;
import dev.portolan.daemon.node.PkiDirectory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** {@code portolan init}: writes the files of a new federation's first control node. */
@Command(
        name = "init",
        description =
                "Writes the settings, keys and administrator kubeconfig of a new federation's first"
                        + " node. It overwrites nothing.")
public final class InitCommand implements Callable<Integer> {
    private static final String HEADER =
            "# All settings and their defaults: docs/reference/settings.md\n";

    @Mixin private OutputOptions output;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "The directory for all files (default: /var/lib/portolan). Same as --set"
                            + " node.dataDir=DIR.")
    private Optional<Path> dataDir = Optional.empty();

    @Option(
            names = "--server",
            paramLabel = "URL",
            description =
                    "The URL at which clients reach the API, for the kubeconfig. Its host is added"
                            + " to api.names (default: api.listen on this machine).")
    private Optional<URI> server = Optional.empty();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Writes a setting into the file, for example --set control.engine=etcd.")
    private Map<String, String> overrides = Map.of();

    /** The paths that the command reports. */
    record Written(String settings, String pki, String kubeconfig) {}

    @Override
    public Integer call() throws IOException {
        Map<String, String> flags = flags();
        PortolanConfig config = validate(flags);
        Path settings = config.node().dataDir().resolve("portolan.yaml");
        requireAbsent(config, settings);

        CertificateAuthority authority = PkiDirectory.loadOrCreate(config, InstantSource.system());
        String token = AccessTokens.read(config, new SecureRandom()).adminToken().orElseThrow();
        AdminKubeconfig.write(
                config,
                server.map(URI::toString).orElse("https://" + config.api().listen()),
                authority,
                token);
        PrivateFiles.write(settings, HEADER + ConfigReader.toSettingsFile(flags));

        var written =
                new Written(
                        settings.toString(),
                        config.api().pki().toString(),
                        AdminKubeconfig.path(config).toString());
        output.print(written, describe(written));
        return 0;
    }

    /**
     * Returns the settings to write. The directories are absolute: a daemon that starts elsewhere
     * would otherwise create a new federation.
     */
    private Map<String, String> flags() {
        Map<String, String> flags = new HashMap<>(overrides);
        dataDir.ifPresent(directory -> flags.put("node.dataDir", directory.toString()));
        server.ifPresent(
                url -> flags.merge("api.names", host(url), (names, host) -> names + "," + host));
        PortolanConfig config = validate(flags);
        flags.put("node.dataDir", config.node().dataDir().toAbsolutePath().normalize().toString());
        flags.computeIfPresent(
                "api.pki", (_, _) -> config.api().pki().toAbsolutePath().normalize().toString());
        flags.put("node.name", config.node().name());
        flags.put("control.engine", config.control().engine().toString());
        return flags;
    }

    private static PortolanConfig validate(Map<String, String> flags) {
        return SettingsOptions.validate(new ConfigSources("defaults", "", Map.of(), flags));
    }

    private static String host(URI url) {
        if (url.getHost() == null || !url.toString().matches("https://[^/@?#]+")) {
            throw new ClientException("--server must be https://HOST or https://HOST:PORT");
        }
        return url.getHost().replaceAll("[\\[\\]]", "");
    }

    private static void requireAbsent(PortolanConfig config, Path settings) {
        List<Path> files =
                new ArrayList<>(
                        List.of(
                                settings,
                                AdminKubeconfig.path(config),
                                ControlNodeLayout.of(config).directory()));
        for (String name :
                List.of("ca.crt", "ca.key", "secrets.keyset", AccessTokens.ADMIN_TOKEN)) {
            files.add(config.api().pki().resolve(name));
        }
        for (Path file : files) {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new ClientException(
                        file
                                + " already exists, and init overwrites nothing. For another"
                                + " federation, choose an empty directory with --data-dir");
            }
        }
    }

    private static String describe(Written written) {
        return """
        Wrote:
          %1$s: the settings
          %2$s: the certificate authority, the key that encrypts Secrets, and the administrator's token
          %3$s: the administrator's kubeconfig

        Keep a copy of %2$s. You cannot restore a backup without it, nor without a vault.transitKey that you have set.

        Next, start the node:
          portolan daemon --config %1$s
        Then, in another terminal:
          export KUBECONFIG=%3$s
          portolan status

        To install the Helm chart instead, store the keys in a Secret in its namespace:
          kubectl create secret generic portolan-pki --from-file=%2$s
        """
                .formatted(written.settings(), written.pki(), written.kubeconfig());
    }
}

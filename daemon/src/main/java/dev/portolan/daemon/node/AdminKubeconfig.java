package dev.portolan.daemon.node;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.config.PortolanConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file {@code admin.kubeconfig} in the data directory, which holds the administrator token. */
public final class AdminKubeconfig {
    private static final Pattern SERVER =
            Pattern.compile("server: (https://\\[?(\\S+?)]?(:\\d+)?)\\s");

    private AdminKubeconfig() {}

    public static Path path(PortolanConfig config) {
        return config.node().dataDir().resolve("admin.kubeconfig");
    }

    /**
     * Writes the file. If it already names another host of {@code api.names}, as after {@code
     * portolan init --server}, that server stays.
     *
     * @param url the API's URL; a wildcard address becomes the loopback address
     */
    public static void write(
            PortolanConfig config, String url, CertificateAuthority authority, String token)
            throws IOException {
        Path file = path(config);
        Matcher existing = SERVER.matcher(Files.exists(file) ? Files.readString(file) : "");
        String server = url.replaceFirst("//(0\\.0\\.0\\.0|\\[::]):", "//127.0.0.1:");
        if (existing.find()
                && config.api().names().contains(existing.group(2))
                && !server.contains("//" + existing.group(2) + ":")) {
            server = existing.group(1);
        }
        new Kubeconfig("portolan", server, authority.certificatePem(), new Kubeconfig.Token(token))
                .write(file);
    }
}

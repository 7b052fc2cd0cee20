package dev.portolan.cli.client;

import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.members.connect.KubeconfigReader;
import dev.portolan.members.connect.KubeconfigReader.Section;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.Base64Text;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One context of the user's kubeconfig, with the meaning that kubectl gives it. It reads local
 * files and runs credential plugins, so it must never be built from a stored object. Thread-safe.
 * Problems are {@link ClientException}s that name the file.
 */
public final class UserKubeconfig {
    private final KubeconfigEntry cluster;
    private final UserCredentials user;
    private final String namespace;
    private final URI server;
    private final Optional<String> authority;
    private final Optional<URI> proxy;

    private UserKubeconfig(
            KubeconfigEntry cluster,
            KubeconfigEntry user,
            String namespace,
            Map<String, String> environment) {
        this.cluster = cluster;

        this.namespace = namespace.isEmpty() ? "default" : namespace;
        this.server = url("server", cluster.text("server"), List.of("https", "http"));
        this.user = new UserCredentials(user, cluster, usesTls());
        this.authority = cluster.dataOrFile("certificate-authority");
        this.proxy =
                Optional.of(cluster.text("proxy-url"))
                        .filter(url -> !url.isEmpty())
                        .or(() -> ProxyVariables.proxyFor(server, portOf(server), environment))
                        .map(url ->
                                url("proxy", url, List.of("http", "https", "socks5", "socks5h")));
        if (skipsVerification() && authority.isPresent()) {
            throw cluster.problem(
                    "has both a certificate authority and insecure-skip-tls-verify; remove one");
        }
    }

    /** Reads the current context; see {@link #find(String, String, Map)}. */
    public static UserKubeconfig find(String flag, Map<String, String> environment) {
        return find(flag, "", environment);
    }

    /**
     * Reads {@code --kubeconfig}, else the existing files of the list {@code KUBECONFIG}, else
     * {@code ~/.kube/config}.
     *
     * @param flag the flag's value, or empty
     * @param context empty for the current one
     */
    public static UserKubeconfig find(
            String flag, String context, Map<String, String> environment) {
        List<Path> candidates = candidates(flag, environment);
        List<Path> existing = candidates.stream().filter(file -> !Files.notExists(file)).toList();
        if (existing.isEmpty()) {
            throw new ClientException(
                    "there is no kubeconfig at "
                            + candidates.stream()
                                    .map(Path::toString)
                                    .collect(Collectors.joining(" or "))
                            + (flag.isEmpty() ? ": name one by --kubeconfig or KUBECONFIG" : ""));
        }
        Map<String, String> files = new LinkedHashMap<>();
        for (Path file : existing) {
            try {
                files.put(file.toString(), InputFile.read(file));
            } catch (IOException e) {
                throw new ClientException("cannot read the kubeconfig " + file, e);
            }
        }
        return select(files, context, environment);
    }

    /** Returns the current context of a text, as if it were the file {@code where}. */
    public static UserKubeconfig parse(String where, String yaml) {
        return select(Map.of(where, yaml), "", Map.of());
    }

    private static UserKubeconfig select(
            Map<String, String> files, String contextName, Map<String, String> environment) {
        var reader = new KubeconfigReader();
        try {
            files.forEach(reader::add);
            String name = contextName.isEmpty() ? reader.currentContext().orElse("") : contextName;
            if (name.isEmpty()) {
                throw new ClientException(
                        reader + ": has no current context; name a context on the command line");
            }
            Section context = reader.require("context", name);
            var anonymous =
                    new Section(
                            context.source(),
                            "user",
                            context.text("user"),
                            MissingNode.getInstance());
            return new UserKubeconfig(
                    new KubeconfigEntry(reader.require("cluster", context.text("cluster"))),
                    new KubeconfigEntry(
                            reader.find("user", context.text("user")).orElse(anonymous)),
                    context.text("namespace"),
                    environment);
        } catch (IllegalArgumentException e) {
            throw new ClientException(String.valueOf(e.getMessage()));
        }
    }

    private static List<Path> candidates(String flag, Map<String, String> environment) {
        if (!flag.isEmpty()) {
            return List.of(Path.of(flag));
        }
        String list = environment.getOrDefault("KUBECONFIG", "");
        return list.isEmpty()
                ? List.of(Path.of(environment.getOrDefault("HOME", "."), ".kube", "config"))
                : Stream.of(list.split(File.pathSeparator))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of)
                        .toList();
    }

    /** The API server's URL, which may have a path, without a trailing slash. */
    public URI server() {
        return server;
    }

    /** The context's namespace, or {@code default}. */
    public String namespace() {
        return namespace;
    }

    /** The server's certificate authority, PEM; empty if the system's are used, or none. */
    public Optional<String> authority() {
        return authority;
    }

    /**
     * Returns the settings for a fabric8 client. Tokens stay current; the client certificate is the
     * one that is valid now.
     */
    public KubernetesClientSettings clientSettings() {
        return clientSettings(user.credential().certificate());
    }

    KubernetesClientSettings clientSettings(Optional<IssuedCertificate> certificate) {
        var config =
                new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withMasterUrl(server.toString())
                        .withTrustCerts(skipsVerification());
        authority.ifPresent(pem -> {
            var _ = Pem.parseCertificates(cluster.toString(), pem);
            config.withCaCertData(Base64Text.encode(pem));
        });
        var settings = new KubernetesClientSettings(config.build());
        settings.intercept("kubeconfig-user", user);
        settings.configureTransport(http -> http.setVerifyHost(!skipsVerification()));
        proxy.map(UserKubeconfig::proxyOptions)
                .ifPresent(options ->
                        settings.configureTransport(http -> http.setProxyOptions(options)));
        settings.expectServerName(serverName().orElse(server.getHost()));
        certificate.map(pem -> pem.parse(user.toString())).ifPresent(settings::present);
        return settings;
    }

    UserCredentials user() {
        return user;
    }

    boolean usesTls() {
        return server.getScheme().equals("https");
    }

    private static ProxyOptions proxyOptions(URI url) {
        var proxy =
                new ProxyOptions()
                        .setHost(url.getHost())
                        .setPort(portOf(url))
                        .setType(
                                switch (url.getScheme()) {
                                    case "http" -> ProxyType.HTTP;
                                    case "https" -> ProxyType.HTTPS;
                                    default -> ProxyType.SOCKS5;
                                });
        if (url.getUserInfo() != null) {
            String[] login = url.getUserInfo().split(":", 2);
            proxy.setUsername(login[0]).setPassword(login.length > 1 ? login[1] : "");
        }
        return proxy;
    }

    private static int portOf(URI url) {
        return url.getPort() >= 0
                ? url.getPort()
                : switch (url.getScheme()) {
                    case "https" -> 443;
                    case "http" -> 80;
                    default -> 1080;
                };
    }

    /** Returns true if {@code insecure-skip-tls-verify} is set. */
    public boolean skipsVerification() {
        return cluster.fields().path("insecure-skip-tls-verify").asBoolean();
    }

    /** Returns {@code tls-server-name}, the name that the server's certificate must have. */
    public Optional<String> serverName() {
        return Optional.of(cluster.text("tls-server-name")).filter(name -> !name.isEmpty());
    }

    private URI url(String purpose, String text, List<String> schemes) {
        String problem =
                "needs a " + purpose + " URL with a host and one of the schemes " + schemes;
        try {
            URI url =
                    new URI(
                            (text.contains("://") ? text : "http://" + text)
                                    .replaceFirst("/+$", ""));
            if (url.getHost() == null || !schemes.contains(url.getScheme())) {
                throw cluster.problem(problem);
            }
            return url;
        } catch (URISyntaxException e) { // its message may quote a password
            throw cluster.problem(problem);
        }
    }

    /** Names the server and the namespace only, so that no credential gets into a log. */
    @Override
    public String toString() {
        return "UserKubeconfig[" + server + ", namespace=" + namespace + "]";
    }
}

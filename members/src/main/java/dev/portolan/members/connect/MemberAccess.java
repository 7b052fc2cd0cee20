package dev.portolan.members.connect;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The API endpoint and credentials of a member cluster, read from its MemberCluster and the referenced Secret. The Secret has either a {@code kubeconfig} alone, or {@code token} or {@code tls.crt} and {@code tls.key}, with an optional {@code ca.crt}. Pure.
 */
public record MemberAccess(String endpoint, MemberCredentials credentials) {
    /** The Secret's optional key for the name in the server's certificate. */
    public static final String SERVER_NAME_KEY = "tls-server-name";

    private static final String KUBECONFIG = "kubeconfig";
    private static final String TOKEN = "token";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final String AUTHORITY = "ca.crt";

    /**
 * The result of parsing a credentials Secret.
 */
    sealed interface Reading {}

    /**
 * Well-formed credentials. The member may still reject them.
 */
    record Usable(MemberAccess access) implements Reading {}

    /**
 * An invalid Secret.
 * @param message names the invalid key and the fix; never quotes a credential
 */
    record Unusable(MemberDirectory.Reason reason, String message) implements Reading {}

    /**
 * Parses the Secret.
 * @throws IllegalArgumentException if it is invalid; the message names the key
 */
    public static MemberAccess of(MemberCluster.Spec spec, Document secret) {
        return switch (read(spec, secret)) {
            case Usable(MemberAccess access) -> access;
            case Unusable unusable -> throw new IllegalArgumentException(unusable.message());
        };
    }

    /**
 * Parses the Secret and checks it against {@code spec.endpoint}.
 */
    static Reading read(MemberCluster.Spec spec, Document secret) {
        SecretKeys keys = new SecretKeys(secret);
        boolean asKubeconfig = keys.has(KUBECONFIG);
        try {
            return new Usable(
                    asKubeconfig
                            ? fromKubeconfig(spec.endpoint(), keys)
                            : fromPlainKeys(spec.endpoint(), keys));
        } catch (IllegalArgumentException e) {
            return new Unusable(
                    asKubeconfig
                            ? MemberDirectory.Reason.KubeconfigInvalid
                            : MemberDirectory.Reason.CredentialsInvalid,
                    String.valueOf(e.getMessage()));
        }
    }

    private static MemberAccess fromPlainKeys(String endpoint, SecretKeys keys) {
        Optional<String> authority = keys.value(AUTHORITY);
        Optional<String> token =
                keys.value(TOKEN).map(String::strip).filter(text -> !text.isEmpty());
        Optional<String> certificate = keys.value(CERTIFICATE);
        Optional<String> key = keys.value(KEY);
        authority.ifPresent(pem -> Pem.certificates(keys.where(AUTHORITY), pem));
        certificate.ifPresent(pem -> Pem.certificates(keys.where(CERTIFICATE), pem));
        key.ifPresent(pem -> Pem.privateKey(keys.where(KEY), pem));
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    keys.name() + " needs both tls.crt and tls.key, or neither");
        }
        if (token.isEmpty() && certificate.isEmpty()) {
            throw new IllegalArgumentException(
                    keys.name() + " needs the key token, or tls.crt and tls.key, or kubeconfig");
        }
        if (endpoint.isEmpty()) {
            throw new IllegalArgumentException(
                    keys.name() + " has no kubeconfig, and spec.endpoint of the MemberCluster is missing: add a kubeconfig, or set spec.endpoint to a URL such as https://10.0.0.1:6443");
        }
        return new MemberAccess(
                endpoint,
                new MemberCredentials(
                        authority,
                        token,
                        certificate.map(crt ->
                                new MemberCredentials.ClientCertificate(crt, key.orElseThrow())),
                        Optional.empty(),
                        keys.value(SERVER_NAME_KEY)
                                .map(String::strip)
                                .filter(name -> !name.isEmpty())));
    }

    private static MemberAccess fromKubeconfig(String endpoint, SecretKeys keys) {
        List<String> others = keys.present(TOKEN, CERTIFICATE, KEY, AUTHORITY, SERVER_NAME_KEY);
        if (!others.isEmpty()) {
            throw new IllegalArgumentException(
                    keys.where(KUBECONFIG) + " cannot be combined with " + String.join(", ", others) + ": remove either the kubeconfig or the other keys");
        }
        MemberKubeconfig kubeconfig =
                MemberKubeconfig.read(keys.where(KUBECONFIG), keys.value(KUBECONFIG).orElse(""));
        if (!endpoint.isEmpty() && !isSameServer(endpoint, kubeconfig.server())) {
            throw new IllegalArgumentException(
                    keys.where(KUBECONFIG)
                            + ": its server is "
                            + kubeconfig.server()
                            + ", but spec.endpoint of the MemberCluster is "
                            + endpoint
                            + ": make them the same, or leave spec.endpoint out");
        }
        return new MemberAccess(kubeconfig.server(), kubeconfig.credentials());
    }

    private static boolean isSameServer(String one, String other) {
        return normal(URI.create(one)).equals(normal(URI.create(other)));
    }

    private static String normal(URI server) {
        String scheme = String.valueOf(server.getScheme()).toLowerCase(Locale.ROOT);
        int port = server.getPort() >= 0 ? server.getPort() : scheme.equals("http") ? 80 : 443;
        String host = String.valueOf(server.getHost()).toLowerCase(Locale.ROOT);
        return scheme + "://" + host + ":" + port + server.getPath().replaceAll("/+$", "");
    }
}

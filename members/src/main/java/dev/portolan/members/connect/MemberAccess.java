package dev.portolan.members.connect;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The API endpoint and credentials of a member cluster, read from its MemberCluster and the
 * referenced Secret. The Secret has either a {@code kubeconfig} alone, or {@code token} or {@code
 * tls.crt} and {@code tls.key}, with an optional {@code ca.crt}. Pure.
 */
public record MemberAccess(String endpoint, MemberCredentials credentials) {
    /** The Secret's optional key for the name in the server's certificate. */
    public static final String SERVER_NAME_KEY = "tls-server-name";

    private static final String KUBECONFIG = "kubeconfig";
    private static final String TOKEN = "token";
    private static final String CERTIFICATE = "tls.crt";
    private static final String PRIVATE_KEY = "tls.key";
    private static final String CA_CERTIFICATE = "ca.crt";

    /** The result of parsing a credentials Secret. */
    sealed interface ParseResult {}

    /** Well-formed credentials. The member may still reject them. */
    record Usable(MemberAccess access) implements ParseResult {}

    /**
     * An invalid Secret.
     *
     * @param message names the invalid key and the fix; never quotes a credential
     */
    record Unusable(MemberConnectionRegistry.Reason reason, String message)
            implements ParseResult {}

    /**
     * Parses the Secret.
     *
     * @throws IllegalArgumentException if it is invalid; the message names the key
     */
    public static MemberAccess of(MemberCluster.Spec spec, Document secret) {
        return switch (parse(spec, secret)) {
            case Usable(MemberAccess access) -> access;
            case Unusable unusable -> throw new IllegalArgumentException(unusable.message());
        };
    }

    /** Parses the Secret and checks it against {@code spec.endpoint}. */
    static ParseResult parse(MemberCluster.Spec spec, Document secret) {
        SecretData data = new SecretData(secret);
        boolean hasKubeconfig = data.has(KUBECONFIG);
        try {
            return new Usable(
                    hasKubeconfig
                            ? fromKubeconfig(spec.endpoint(), data)
                            : fromPlainKeys(spec.endpoint(), data));
        } catch (IllegalArgumentException e) {
            return new Unusable(
                    hasKubeconfig
                            ? MemberConnectionRegistry.Reason.KubeconfigInvalid
                            : MemberConnectionRegistry.Reason.CredentialsInvalid,
                    String.valueOf(e.getMessage()));
        }
    }

    private static MemberAccess fromPlainKeys(String endpoint, SecretData data) {
        Optional<String> caCertificate = data.value(CA_CERTIFICATE);
        Optional<String> token =
                data.value(TOKEN).map(String::strip).filter(text -> !text.isEmpty());
        Optional<String> certificate = data.value(CERTIFICATE);
        Optional<String> key = data.value(PRIVATE_KEY);
        caCertificate.ifPresent(
                pem -> Pem.parseCertificates(data.describeKey(CA_CERTIFICATE), pem));
        certificate.ifPresent(pem -> Pem.parseCertificates(data.describeKey(CERTIFICATE), pem));
        key.ifPresent(pem -> Pem.parsePrivateKey(data.describeKey(PRIVATE_KEY), pem));
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    data.describe() + " needs both tls.crt and tls.key, or neither");
        }
        if (token.isEmpty()
                && certificate.isEmpty()
                && !ExternalCredentials.isReference(data.secret())) {
            throw new IllegalArgumentException(
                    data.describe()
                            + " needs the key token, or tls.crt and tls.key, or kubeconfig");
        }
        if (endpoint.isEmpty()) {
            throw new IllegalArgumentException(
                    data.describe()
                            + " has no kubeconfig, and spec.endpoint of the MemberCluster is"
                            + " missing: add a kubeconfig, or set spec.endpoint to a URL such as"
                            + " https://10.0.0.1:6443");
        }
        return new MemberAccess(
                endpoint,
                new MemberCredentials(
                        caCertificate,
                        token,
                        certificate.map(crt ->
                                new MemberCredentials.ClientCertificate(crt, key.orElseThrow())),
                        Optional.empty(),
                        data.value(SERVER_NAME_KEY)
                                .map(String::strip)
                                .filter(name -> !name.isEmpty())));
    }

    private static MemberAccess fromKubeconfig(String endpoint, SecretData data) {
        List<String> conflictingKeys =
                data.presentKeys(TOKEN, CERTIFICATE, PRIVATE_KEY, CA_CERTIFICATE, SERVER_NAME_KEY);
        if (!conflictingKeys.isEmpty()) {
            throw new IllegalArgumentException(
                    data.describeKey(KUBECONFIG)
                            + " cannot be combined with "
                            + String.join(", ", conflictingKeys)
                            + ": remove either the kubeconfig or the other keys");
        }
        MemberKubeconfig kubeconfig =
                MemberKubeconfig.read(
                        data.describeKey(KUBECONFIG), data.value(KUBECONFIG).orElse(""));
        if (!endpoint.isEmpty() && !isSameServer(endpoint, kubeconfig.server())) {
            throw new IllegalArgumentException(
                    data.describeKey(KUBECONFIG)
                            + ": its server is "
                            + kubeconfig.server()
                            + ", but spec.endpoint of the MemberCluster is "
                            + endpoint
                            + ": make them the same, or leave spec.endpoint out");
        }
        return new MemberAccess(kubeconfig.server(), kubeconfig.credentials());
    }

    private static boolean isSameServer(String first, String second) {
        return normalize(URI.create(first)).equals(normalize(URI.create(second)));
    }

    private static String normalize(URI server) {
        String scheme = String.valueOf(server.getScheme()).toLowerCase(Locale.ROOT);
        int port = server.getPort() >= 0 ? server.getPort() : scheme.equals("http") ? 80 : 443;
        String host = String.valueOf(server.getHost()).toLowerCase(Locale.ROOT);
        return scheme + "://" + host + ":" + port + server.getPath().replaceAll("/+$", "");
    }
}

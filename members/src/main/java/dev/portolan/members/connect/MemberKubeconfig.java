package dev.portolan.members.connect;

import dev.portolan.members.connect.KubeconfigReader.Section;
import dev.portolan.members.connect.MemberCredentials.BasicAuth;
import dev.portolan.members.connect.MemberCredentials.ClientCertificate;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.Base64Text;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The server and credentials of a kubeconfig in a Secret, from its current or only context. The
 * kubeconfig must be self-contained: files, plugins and proxies are refused. Pure.
 *
 * @param server the API server's URL, which may have a path
 */
record MemberKubeconfig(String server, MemberCredentials credentials) {
    private static final String USE_A_TOKEN =
            ": use a ServiceAccount token, or client-certificate-data and" + " client-key-data";

    /**
     * Reads a kubeconfig in YAML or JSON.
     *
     * @throws IllegalArgumentException with a message that begins with {@code location} and quotes
     *     no credential
     */
    static MemberKubeconfig read(String location, String text) {
        var reader = new KubeconfigReader().add(location, text);
        Section context =
                reader.require(
                        "context", reader.currentContext().orElseGet(() -> onlyContext(reader)));
        Section cluster = reader.require("cluster", context.text("cluster"));
        Section user = reader.require("user", context.text("user"));
        String server = serverOf(cluster);
        refuseUnsupportedFields(cluster, user);
        var credentials =
                new MemberCredentials(
                        pem(cluster, "certificate-authority", Pem::parseCertificates),
                        inline(user, "token", "tokenFile"),
                        clientCertificate(user),
                        login(user),
                        text(cluster, "tls-server-name"));
        if (credentials.token().isEmpty()
                && credentials.clientCertificate().isEmpty()
                && credentials.basicAuth().isEmpty()) {
            throw new IllegalArgumentException(
                    user
                            + " has no credentials: it needs a token, or client-certificate-data"
                            + " and client-key-data, or username and password");
        }
        if (credentials.token().isPresent() && credentials.basicAuth().isPresent()) {
            throw new IllegalArgumentException(user + " has a token and a password: remove one");
        }
        return new MemberKubeconfig(server, credentials);
    }

    private static String onlyContext(KubeconfigReader reader) {
        List<String> names = reader.names("context");
        if (names.size() == 1) {
            return names.getFirst();
        }
        throw new IllegalArgumentException(
                reader
                        + (names.isEmpty()
                                ? " has no contexts: it needs one that names a cluster and a user"
                                : " has no current-context: set it to one of "
                                        + String.join(", ", names)));
    }

    private static String serverOf(Section cluster) {
        return text(cluster, "server")
                .filter(MemberKubeconfig::isServerUrl)
                .orElseThrow(() ->
                        invalid(cluster, "server", "must be a URL such as https://10.0.0.1:6443"));
    }

    private static boolean isServerUrl(String server) {
        try {
            URI url = new URI(server);
            return server.matches("(?i)https?://[^?#]+")
                    && url.getHost() != null
                    && url.getUserInfo() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static void refuseUnsupportedFields(Section cluster, Section user) {
        if (cluster.fields().path("insecure-skip-tls-verify").asBoolean()) {
            throw invalid(
                    cluster,
                    "insecure-skip-tls-verify",
                    "would send the credentials to any server: set certificate-authority-data");
        }
        refuse(cluster, "proxy-url", "is not supported: members are reached directly");
        refuse(user, "exec", "is not supported" + USE_A_TOKEN);
        refuse(user, "auth-provider", "is not supported" + USE_A_TOKEN);
        for (String field : List.of("as", "as-uid", "as-groups", "as-user-extra")) {
            refuse(user, field, "is not supported: use the impersonated user's own credentials");
        }
    }

    private static Optional<ClientCertificate> clientCertificate(Section user) {
        Optional<String> certificate = pem(user, "client-certificate", Pem::parseCertificates);
        Optional<String> key = pem(user, "client-key", Pem::parsePrivateKey);
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    user + " needs both client-certificate-data and client-key-data, or neither");
        }
        return certificate.map(pem -> new ClientCertificate(pem, key.orElseThrow()));
    }

    private static Optional<BasicAuth> login(Section user) {
        Optional<String> name = text(user, "username");
        if (name.isPresent() != user.fields().hasNonNull("password")) {
            throw new IllegalArgumentException(
                    user + " needs both username and password, or neither");
        }
        return name.map(login -> new BasicAuth(login, user.text("password")));
    }

    /** Returns the decoded {@code FIELD-data}, once {@code parser} has accepted it. */
    private static Optional<String> pem(
            Section section, String field, BiConsumer<String, String> parser) {
        String location = section + ": " + field + "-data";
        Optional<String> pem =
                inline(section, field + "-data", field)
                        .map(data -> Base64Text.decode(location, data));
        pem.ifPresent(text -> parser.accept(location, text));
        return pem;
    }

    /** Returns an inline value. A file name is ignored beside it, and refused without it. */
    private static Optional<String> inline(Section section, String field, String fileField) {
        Optional<String> value = text(section, field);
        if (value.isEmpty()) {
            refuse(
                    section,
                    fileField,
                    "refers to a file, which is not supported: put its content into "
                            + field
                            + "; kubectl config view --raw --flatten does so for certificates");
        }
        return value;
    }

    private static Optional<String> text(Section section, String field) {
        if (section.fields().path(field).isContainerNode()) {
            throw invalid(section, field, "must be a string");
        }
        return Optional.of(section.text(field).strip()).filter(text -> !text.isEmpty());
    }

    private static void refuse(Section section, String field, String reason) {
        if (!section.fields().path(field).isEmpty() || !section.text(field).isBlank()) {
            throw invalid(section, field, reason);
        }
    }

    private static IllegalArgumentException invalid(Section section, String field, String reason) {
        return new IllegalArgumentException(section + ": " + field + " " + reason);
    }
}

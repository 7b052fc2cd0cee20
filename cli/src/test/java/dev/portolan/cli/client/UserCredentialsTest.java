package dev.portolan.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.http.StandardHttpRequest;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class UserCredentialsTest {
    private static final String KUBECONFIG =
            """
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {server: "https://127.0.0.1:8443"}}]
            users: [{name: u, user: {tokenFile: token}}]
            """;

    private Path tokenFile;
    private UserCredentials user;

    @BeforeEach
    void readKubeconfig(@TempDir Path directory) {
        tokenFile = directory.resolve("token");
        user = UserKubeconfig.parse(directory.resolve("config").toString(), KUBECONFIG).user();
    }

    @Test
    void sendsTheLastTokenWhileARefreshFails() throws IOException {
        Files.writeString(tokenFile, "first");
        assertThat(sentAuthorization()).containsExactly("Bearer first");
        Files.writeString(tokenFile, "second");
        assertThat(sentAuthorization()).containsExactly("Bearer second");

        Files.delete(tokenFile);
        assertThat(sentAuthorization()).containsExactly("Bearer second");

        Files.writeString(tokenFile, "third");
        assertThat(sentAuthorization()).containsExactly("Bearer third");
    }

    @Test
    void failsIfThereNeverWasAToken() {
        assertThatThrownBy(this::sentAuthorization)
                .isInstanceOf(ClientException.class)
                .hasMessageContaining("names a tokenFile that cannot be read");
    }

    private List<String> sentAuthorization() {
        var request = new StandardHttpRequest.Builder();
        request.uri("https://127.0.0.1:8443/version");
        user.before(request, request.build(), null);
        return request.build().headers("authorization");
    }
}

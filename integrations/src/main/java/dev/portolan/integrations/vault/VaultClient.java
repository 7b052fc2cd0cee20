package dev.portolan.integrations.vault;

import dev.portolan.api.outbound.OutboundHttp;
import dev.portolan.api.security.PrivateFiles;
import dev.portolan.model.cluster.ExternalSecretSource;
import dev.portolan.model.control.KeyWrapper;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A client of Vault's key-value and transit engines. Each call rereads the files, so Vault Agent
 * can log in and replace the token. Thread-safe.
 *
 * @see <a href="https://developer.hashicorp.com/vault/api-docs">HTTP API</a>
 */
public record VaultClient(URI address, Path tokenFile, Optional<Path> caFile)
        implements ExternalSecretSource {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Reads from either version of the key-value engine. */
    @Override
    public Map<String, String> read(String path) throws IOException {
        Document response = call(path, HttpRequest.newBuilder());
        return response.at("data", "data").isObject()
                ? response.textMap("data", "data")
                : response.textMap("data");
    }

    /** Throws unless Vault accepts the token. */
    public void checkToken() throws IOException {
        var _ = call("auth/token/lookup-self", HttpRequest.newBuilder());
    }

    /** Returns the wrapper for a key of the transit engine, given as {@code MOUNT/NAME}. */
    public KeyWrapper transitKey(String key) {
        int slash = key.lastIndexOf('/');
        return new TransitKey(this, key.substring(0, slash), key.substring(slash + 1));
    }

    private record TransitKey(VaultClient vault, String mount, String name) implements KeyWrapper {
        @Override
        public String wrap(String keys) throws IOException {
            return post("encrypt", Map.of("plaintext", Base64Text.encode(keys)))
                    .text("data", "ciphertext");
        }

        @Override
        public String unwrap(String ciphertext) throws IOException {
            return Base64Text.decode(
                    "Vault's response",
                    post("decrypt", Map.of("ciphertext", ciphertext)).text("data", "plaintext"));
        }

        private Document post(String operation, Map<String, String> body) throws IOException {
            return vault.call(
                    mount + "/" + operation + "/" + name,
                    HttpRequest.newBuilder()
                            .POST(HttpRequest.BodyPublishers.ofString(Json.tree(body).toString())));
        }
    }

    private Document call(String path, HttpRequest.Builder request) throws IOException {
        if (!path.matches("\\w[\\w./-]{0,511}") || path.contains("..")) {
            throw new IOException("a path in Vault must be of the form secret/data/NAME");
        }
        var url = URI.create(address + "/v1/" + path);
        HttpResponse<byte[]> response;
        try {
            String authorization =
                    OutboundHttp.bearer(PrivateFiles.read(tokenFile))
                            .orElseThrow(() ->
                                    new IOException(tokenFile + " must hold a token on one line"));
            response =
                    OutboundHttp.send(
                            request.uri(url)
                                    .timeout(TIMEOUT)
                                    .header("Authorization", authorization)
                                    .build(),
                            caFile.map(PrivateFiles::read).map(Base64Text::encode).orElse(""));
        } catch (IOException | RuntimeException e) {
            throw new IOException("Vault at " + url + ": " + e.getMessage(), e);
        }
        Document body = OutboundHttp.jsonOrEmpty(response);
        if (response.statusCode() != 200 || !body.has("data")) {
            String reason =
                    body.at("errors")
                            .path(0)
                            .asText(
                                    response.statusCode() == 400
                                            ? "does the address need https?"
                                            : "no data")
                            .strip()
                            .replaceAll("\\s+", " ");
            throw new IOException(
                    "Vault at "
                            + url
                            + " answers "
                            + response.statusCode()
                            + ": "
                            + MessageText.abbreviate(reason));
        }
        return body;
    }
}

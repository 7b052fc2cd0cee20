package dev.portolan.dns.plugin.forward;

import static dev.portolan.dns.plugin.forward.ForwardFixture.lastOctet;
import static dev.portolan.dns.plugin.forward.ForwardFixture.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Message;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Tests {@code forward} over TLS and HTTPS, including certificate verification. */
@Tag("slow")
class EncryptedForwardIT {
    private final ForwardFixture fixture = new ForwardFixture();

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void tlsCertificateMustMatchServerName(@TempDir Path directory) throws Exception {
        Path store = createKeyStore(directory);
        FakeUpstream upstream =
                fixture.closeAfterTest(
                        new FakeUpstream(
                                serverTls(store).getServerSocketFactory(),
                                query ->
                                        query.map(message ->
                                                FakeUpstream.addressResponse(message, 1))));
        String directive =
                """
                forward . tls://%s {
                    tls %s
                    tls_servername %s
                }
                """;

        Plugin matchingName =
                fixture.startPlugin(
                        directive.formatted(
                                upstream.address(), directory.resolve("ca.pem"), "dns.example"));
        Plugin wrongName =
                fixture.startPlugin(
                        directive.formatted(
                                upstream.address(), directory.resolve("ca.pem"), "dns.other"));

        assertThat(lastOctet(resolve(matchingName))).isEqualTo(1);
        assertThat(lastOctet(resolve(matchingName))).isEqualTo(1);
        assertThat(upstream.clientSocketCount()).isEqualTo(1);
        assertThat(resolve(wrongName).code()).isEqualTo(ResponseCode.SERVFAIL);
    }

    @Test
    void httpsUsesConfiguredMethod(@TempDir Path directory) throws Exception {
        Path store = createKeyStore(directory);
        var methods = new ArrayList<String>();
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(serverTls(store)));
        server.createContext("/dns-query", exchange -> answer(exchange, methods));
        server.start();
        fixture.closeAfterTest(() -> server.stop(0));
        for (String method : List.of("POST", "GET")) {
            Plugin forward =
                    fixture.startPlugin(
                            """
                            forward . https://127.0.0.1%%dns.example:%d {
                                tls %s
                                doh_method %s
                            }
                            """
                                    .formatted(
                                            server.getAddress().getPort(),
                                            directory.resolve("ca.pem"),
                                            method));
            assertThat(lastOctet(resolve(forward))).isEqualTo(1);
            assertThat(lastOctet(resolve(forward))).isEqualTo(1);
        }

        assertThat(methods).containsExactly("POST", "POST", "GET", "GET");
    }

    /** Answers a DoH request, alternating between Content-Length and chunked encoding. */
    private static void answer(HttpExchange exchange, List<String> methods) throws IOException {
        try (exchange) {
            methods.add(exchange.getRequestMethod());
            byte[] query =
                    exchange.getRequestMethod().equals("GET")
                            ? Base64.getUrlDecoder()
                                    .decode(exchange.getRequestURI().getQuery().substring(4))
                            : exchange.getRequestBody().readAllBytes();
            byte[] reply = FakeUpstream.addressResponse(new Message(query), 1).toWire();
            exchange.getResponseHeaders().set("Content-Type", "application/dns-message");
            exchange.sendResponseHeaders(200, methods.size() % 2 == 0 ? 0 : reply.length);
            exchange.getResponseBody().write(reply);
        }
    }

    /**
     * Creates a key store for {@code dns.example} and exports its certificate to {@code ca.pem}.
     */
    private static Path createKeyStore(Path directory) throws IOException, InterruptedException {
        Path store = directory.resolve("keys.p12");
        keytool(
                "-genkeypair -alias a -keyalg EC -dname CN=dns.example -validity 2 -ext"
                        + " san=dns:dns.example -storepass secret -storetype PKCS12 -keystore "
                        + store);
        keytool(
                "-exportcert -rfc -alias a -storepass secret -keystore %s -file %s"
                        .formatted(store, directory.resolve("ca.pem")));
        return store;
    }

    private static SSLContext serverTls(Path file) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, "secret".toCharArray());
        }
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, "secret".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private static void keytool(String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of(arguments.split(" ")));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
    }
}

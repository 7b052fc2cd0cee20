package dev.portolan.daemon.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.dns.corefile.Corefile;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Tests that the AOT training queries are valid and get answers; otherwise the JVM would profile
 * the wrong code.
 */
@Timeout(60)
class TrainingQueriesIT {
    @TempDir private Path directory;

    @Test
    void queriesAreAnsweredFromTrainingCatalog() throws Exception {
        TrainingCatalog.write(directory.resolve("state"));
        Files.writeString(
                directory.resolve("zone"),
                "@ 60 SOA ns hostmaster 1 7200 1800 86400 60\n@ 60 NS ns\nns 60 A 192.0.2.1\n");
        try (RemoteCatalogSource objects = offlineSource();
                DnsServer resolver =
                        startResolver(
                                objects,
                                "clusterset.local:0 example.org:0 {\n bind 127.0.0.1\n"
                                        + " portolan clusterset.local\n file %s/zone example.org\n}\n"
                                                .formatted(directory))) {
            TrainingQueries.send(port(resolver), 1, 100);
        }
    }

    @Test
    void failsIfResolverDoesNotServeTrainingCatalog() throws Exception {
        try (RemoteCatalogSource objects = offlineSource();
                DnsServer resolver =
                        startResolver(
                                objects, "clusterset.local:0 {\n bind 127.0.0.1\n whoami\n}\n")) {
            assertThatThrownBy(() -> TrainingQueries.send(port(resolver), 1, 1))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("does not serve");
        }
    }

    /**
     * The JVM ignores a {@code dontinline} directive for a renamed method, and would inline it
     * again.
     */
    @Test
    void methodsInCompilerDirectivesExist() throws Exception {
        List<String> methods =
                Files.readAllLines(Path.of("..", "deploy", "jvm", "dns.options")).stream()
                        .filter(line -> line.startsWith("-XX:CompileCommand=dontinline,"))
                        .map(line -> line.substring(line.indexOf(',') + 1))
                        .toList();
        assertThat(methods).isNotEmpty();
        for (String method : methods) {
            String[] parts = method.split("::");
            assertThat(Class.forName(parts[0]).getDeclaredMethods())
                    .as(method)
                    .anyMatch(declared -> declared.getName().equals(parts[1]));
        }
    }

    private RemoteCatalogSource offlineSource() {
        return new RemoteCatalogSource(
                new CompletableFuture<>(), CatalogCacheFile.open(directory.resolve("state")));
    }

    private static int port(DnsServer resolver) {
        return resolver.addresses().values().iterator().next().getPort();
    }

    private static DnsServer startResolver(RemoteCatalogSource objects, String corefile)
            throws IOException {
        return DnsServer.start(
                DnsOptions.DEFAULT,
                Corefile.parse(corefile),
                objects,
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                InstantSource.system(),
                new Random(1));
    }
}

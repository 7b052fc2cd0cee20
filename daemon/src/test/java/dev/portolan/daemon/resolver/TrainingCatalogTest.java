package dev.portolan.daemon.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.catalog.CatalogCacheFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/**
 * Tests that the training catalog resolves its service; otherwise the AOT cache would lack the
 * classes that answer real queries.
 */
class TrainingCatalogTest {
    @Test
    void savedCatalogResolvesSampleService(@TempDir Path directory) {
        Path file = directory.resolve("state");
        TrainingCatalog.write(file);
        try (CatalogCacheFile catalogFile = CatalogCacheFile.open(file)) {
            ServiceCatalog catalog = catalogFile.read().orElseThrow();
            assertThat(catalog.resolve(ServiceName.of("shop", "web"), ClientLocation.anywhere()))
                    .get()
                    .extracting(answer -> ((ServiceAnswer.Addresses) answer).addresses())
                    .isEqualTo(List.of("192.0.2.20", "192.0.2.20"));
        }
    }
}

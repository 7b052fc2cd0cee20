package dev.portolan.propagation.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the list of PersistentVolumeClaims in a member's status, which tells the scheduler where
 * data is. Above 256 KiB, the wildcard {@code *} replaces the longest lists, and finally the
 * namespaces too.
 */
class BoundClaimsTest {
    private final Document pages = boundClaim("shop", "pages");

    @Test
    void listsOnlyClaimsThatKeepData() {
        var claims =
                List.of(
                        pages,
                        boundClaim("shop", "data-db-0"),
                        boundClaim("shop", "new")
                                .edit(root -> root.withObject("/status").put("phase", "Pending")),
                        boundClaim("shop", "deleted")
                                .edit(root ->
                                        root.withObject("/metadata")
                                                .put("deletionTimestamp", "2026-01-01T00:00:00Z")),
                        boundClaim("shop", "scratch")
                                .edit(root ->
                                        root.withArray("/metadata/ownerReferences")
                                                .addObject()
                                                .put("kind", "Pod")));
        assertThat(BoundClaims.byNamespace(claims))
                .isEqualTo(Map.of("shop", List.of("data-db-0", "pages")));
    }

    @Test
    void namespaceWithTooManyClaimsDoesNotDisplaceOthers() {
        var flood =
                IntStream.range(0, 1_500).mapToObj(i -> boundClaim("flood", "c".repeat(200) + i));
        assertThat(BoundClaims.byNamespace(Stream.concat(flood, Stream.of(pages)).toList()))
                .isEqualTo(Map.of("flood", List.of("*"), "shop", List.of("pages")));
    }

    @Test
    void boundsTheNumberOfNamespaces() {
        var flood = IntStream.range(0, 5_000).mapToObj(i -> boundClaim("n".repeat(55) + i, "data"));
        assertThat(BoundClaims.byNamespace(flood.toList())).isEqualTo(Map.of("*", List.of("*")));
    }

    private static Document boundClaim(String namespace, String name) {
        return Document.empty()
                .edit(root -> {
                    root.putObject("metadata").put("namespace", namespace).put("name", name);
                    root.putObject("status").put("phase", "Bound");
                });
    }
}

package dev.portolan.cli.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;

class MemberCleanupTest {
    @Test
    void aClaimKeepsTheOwnersThatOutlastTheUnjoin() {
        Map<String, Document> owners =
                Map.of(
                        "set",
                        object("'uid': 'set', 'labels': {'portolan.dev/federation': 'f'}"),
                        "pod",
                        object("'uid': 'pod', 'ownerReferences': [{'uid': 'set'}]"),
                        "backup",
                        object("'uid': 'backup'"));
        Document claim =
                object(
                        "'ownerReferences': [{'uid': 'set'}, {'uid': 'pod'}, {'uid': 'gone'},"
                                + " {'uid': 'backup'}]");

        assertThat(
                        MemberCleanup.lastingOwners(
                                claim,
                                owner ->
                                        Optional.ofNullable(
                                                owners.get(owner.path("uid").asText()))))
                .extracting(owner -> owner.path("uid").asText())
                .containsExactly("backup");
    }

    private static Document object(String metadata) {
        return Document.parse(("{'metadata': {" + metadata + "}}").replace('\'', '"'));
    }
}

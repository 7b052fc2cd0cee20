package dev.portolan.members.informer;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

/**
 * Tests the choice of a member's objects that Portolan manages, and may therefore delete. The
 * federation label is not enough, because the member's controllers copy labels to the objects that
 * they create.
 */
class MemberSnapshotTest {
    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ours                          | services       | true  | {'annotations':{'portolan.dev/content':'d'},'labels':{'portolan.dev/federation':'the-federation'}}
                    another federation's          | services       | false | {'annotations':{'portolan.dev/content':'d'},'labels':{'portolan.dev/federation':'other'}}
                    labels copied by an operator  | services       | false | {'labels':{'portolan.dev/federation':'the-federation'}}
                    unlabelled                    | services       | false | {}
                    being deleted                 | services       | false | {'annotations':{'portolan.dev/content':'d'},'labels':{'portolan.dev/federation':'the-federation'},'deletionTimestamp':'t'}
                    owned by an object of ours    | services       | false | {'annotations':{'portolan.dev/content':'d'},'labels':{'portolan.dev/federation':'the-federation'},'ownerReferences':[{'name':'x'}]}
                    a slice the member derived    | endpointslices | false | {'annotations':{'portolan.dev/content':'d'},'labels':{'portolan.dev/federation':'the-federation'}}
                    a slice that we derived       | endpointslices | true  | {'annotations':{'portolan.dev/content':'d'},'labels':{'portolan.dev/federation':'the-federation','portolan.dev/derived':'import'}}
                    """)
    void identifiesManagedObjects(
            String description, String plural, boolean managed, String metadata) {
        ResourceType type =
                plural.equals("services") ? ResourceType.SERVICES : ResourceType.ENDPOINT_SLICES;
        ResourceKey key = new ResourceKey(type, Namespace.of("shop"), "x");
        Document object = json("{'metadata': " + metadata + "}");
        var snapshot = new MemberSnapshot(Map.of(type, Map.of(key, object)), true);
        assertThat(snapshot.findManaged(key, FEDERATION).isPresent())
                .as(description)
                .isEqualTo(managed);
    }
}

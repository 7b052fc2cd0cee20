package dev.portolan.members.connect;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlaceholdersTest {
    @Test
    void omitsOnlyTheEmptyValuesThatAnotherManagerHasFilled() {
        Document manifest =
                json("{'apiVersion': 'v1', 'data': {'filled': '', 'emptied': '', 'edited': 'a'}}");
        Document live =
                json(
                        """
                        {'data': {'filled': 'x', 'emptied': 'x', 'edited': 'x'},
                         'metadata': {'managedFields': [
                           {'manager': 'issuer', 'fieldsV1': {'f:data': {'f:filled': {}, 'f:edited': {}}}},
                           {'manager': '%s', 'fieldsV1': {'f:data': {'f:emptied': {}}}}]}}
                        """
                                .formatted(ManagedMetadata.FIELD_MANAGER));

        assertThat(Placeholders.omitFilled(manifest, live))
                .isEqualTo(json("{'apiVersion': 'v1', 'data': {'emptied': '', 'edited': 'a'}}"));
    }

    @ParameterizedTest
    @CsvSource({
        "Opaque, data, generated, true",
        "Opaque, stringData, generated, true",
        "Opaque, data, shared, false",
        "kubernetes.io/service-account-token, data, token, false"
    })
    void onlyAValueThatPortolanCouldNotRestoreIsAnothersData(
            String type, String map, String key, boolean expected) {
        Document live =
                json(
                        """
                        {'apiVersion': 'v1', 'type': '%s', 'data': {'shared': 'x', 'injected': 'x'},
                         'metadata': {'managedFields': [
                           {'manager': 'issuer', 'fieldsV1': {'f:%s': {'.': {}, 'f:%s': {}}}},
                           {'manager': '%s', 'fieldsV1': {'f:data': {'f:shared': {}}}}]}}
                        """
                                .formatted(type, map, key, ManagedMetadata.FIELD_MANAGER));

        assertThat(Placeholders.hasDataOfOthers(live)).isEqualTo(expected);
    }

    @Test
    void theBlankBundleOfKubebuilderIsAPlaceholder() {
        Document manifest = json("{'spec': {'caBundle': 'Cg==', 'other': 'Cg=='}}");

        assertThat(
                        Placeholders.filledPaths(
                                manifest, json("{'spec': {'caBundle': 'eA==', 'other': 'eA=='}}")))
                .containsExactly("spec.caBundle");
        assertThat(Placeholders.filledPaths(manifest, manifest)).isEmpty();
    }

    @Test
    void anEmptyFieldOfASpecIsAPlaceholderOnlyInACustomKind() {
        String manifest = "{'apiVersion': '%s', 'spec': {'class': ''}}";
        Document live = json("{'spec': {'class': 'fast'}}");

        assertThat(Placeholders.filledPaths(json(manifest.formatted("example.com/v1")), live))
                .containsExactly("spec.class");
        assertThat(Placeholders.filledPaths(json(manifest.formatted("v1")), live)).isEmpty();
    }
}

package dev.portolan.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Optional;

final class RbacBindingTest {
    @Test
    void anEmptySubjectNamespaceMeansTheSameAsAMissingOne() {
        var binding =
                RbacBinding.read(
                        Document.parse(
                                """
                                {"roleRef": {"kind": "Role", "name": "edit"},
                                 "subjects": [{"kind": "ServiceAccount", "name": "ci", "namespace": ""},
                                              {"kind": "ServiceAccount", "name": "ci"}]}
                                """));

        assertThat(binding.subjects())
                .containsOnly(new RbacBinding.Subject("ServiceAccount", "ci", Optional.empty()));
    }
}

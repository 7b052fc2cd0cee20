package dev.portolan.replication.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

class KeepNodePatchTest {
    /** A and K are the autoscalers' annotations, and O is the record of those that are ours. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {}                                      | true  | {'A': 'true', 'K': 'true', 'O': 'A,K'}
                    {}                                      | false |
                    {'A': 'true', 'K': 'true', 'O': 'A,K'}  | true  |
                    {'A': 'true', 'K': 'true', 'O': 'A,K'}  | false | {'A': null, 'K': null, 'O': null}
                    {'K': 'true', 'O': 'A,K'}               | true  | {'A': 'true', 'K': 'true', 'O': 'A,K'}
                    {'A': 'true'}                           | true  | {'K': 'true', 'O': 'K'}
                    {'A': 'true', 'K': 'true', 'O': 'K'}    | false | {'K': null, 'O': null}
                    {'A': 'true', 'K': 'true'}              | false |
                    {'A': 'false'}                          | true  |
                    {'A': 'false', 'K': 'true', 'O': 'A,K'} | true  | {'K': null, 'O': null}
                    {'x': 'true', 'O': 'x'}                 | false | {'O': null}
                    """)
    void changesOnlyWhatTheAgentHasSet(String present, boolean keep, String changes) {
        assertThat(KeepNodePatch.of(node(present), keep).map(Document::node))
                .isEqualTo(Optional.ofNullable(changes).map(text -> node(text).node()));
    }

    private static Document node(String annotations) {
        return Document.parse(
                "{'metadata': {'resourceVersion': '7', 'annotations': %s}}"
                        .formatted(annotations)
                        .replace('\'', '"')
                        .replace("A", "cluster-autoscaler.kubernetes.io/scale-down-disabled")
                        .replace("K", "karpenter.sh/do-not-disrupt")
                        .replace("O", "portolan.dev/scale-down-guard"));
    }
}

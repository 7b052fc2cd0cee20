package dev.portolan.model.workload;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DuplicateEntriesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    env   | {'name':'A','value':'1'},{'name':'A','value':'2'}          | {'name':'A','value':'2'}
                    ports | {'containerPort':80},{'containerPort':80,'protocol':'TCP'} | {'containerPort':80}
                    ports | {'containerPort':80},{'containerPort':80,'name':'http'}    | {'containerPort':80,'name':'http'}
                    ports | {'containerPort':80,'name':'a'},{'containerPort':80,'name':'b'} | {'containerPort':80,'name':'a','protocol':'TCP'},{'containerPort':80,'name':'b','protocol':''}
                    env   | {'name':'A'},{'name':'A','value':'$$(A)$(A'}               | {'name':'A','value':'$$(A)$(A'}
                    env   | {'name':'A'},{'name':'A','value':'$(A):b'},{'name':'B','value':'$(A)'} | {'name':'PORTOLAN_1_A'},{'name':'A','value':'$(PORTOLAN_1_A):b'},{'name':'B','value':'$(A)'}
                    env   | {'name':'A'},{'name':'PORTOLAN_1_A','value':'$(A)'},{'name':'A'} | {'name':'PORTOLAN_2_A'},{'name':'PORTOLAN_1_A','value':'$(PORTOLAN_2_A)'},{'name':'A'}
                    """)
    void givesEachEntryThatHasAnEffectItsOwnKey(String list, String items, String expected) {
        ObjectNode spec = podSpec(list, items);

        DuplicateEntries.resolve(spec);

        assertThat(spec).isEqualTo(podSpec(list, expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ports | {'containerPort':53,'protocol':'UDP','name':'a'},{'containerPort':53,'protocol':'UDP','name':'b'} | 53/UDP
                    ports | {'containerPort':80,'name':'a'},{'containerPort':80,'name':'b'},{'containerPort':80,'name':'c'}   | 80/TCP
                    """)
    void keepsAndReportsPortsThatNoApplyCanExpress(String list, String items, String remaining) {
        ObjectNode spec = podSpec(list, items);

        assertThat(DuplicateEntries.unresolvablePorts(spec.findValue(list)))
                .containsExactly(remaining);
        assertThat(spec).isEqualTo(podSpec(list, items));
    }

    @Test
    void mergesHostAliasesAndPullSecrets() {
        ObjectNode spec =
                Document.parse(
                                """
                                {"imagePullSecrets": [{}, {"name": ""}, {"name": "a"}, {"name": "a"}],
                                 "hostAliases": [{"ip": "::1", "hostnames": ["a"]}, {"ip": "::1", "hostnames": ["b"]}]}
                                """)
                        .mutableCopy();

        DuplicateEntries.resolve(spec);

        assertThat(spec)
                .isEqualTo(
                        Document.parse(
                                        """
                                        {"imagePullSecrets": [{}, {"name": "a"}], "hostAliases": [{"ip": "::1", "hostnames": ["a", "b"]}]}
                                        """)
                                .node());
    }

    private static ObjectNode podSpec(String list, String items) {
        return Document.parse(
                        "{'containers':[{'%s':[%s]}]}".formatted(list, items).replace('\'', '"'))
                .mutableCopy();
    }
}

package dev.portolan.model.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** Tests the wording of counts and lists, and the bound on a message's length. */
final class MessageTextTest {
    @ParameterizedTest
    @CsvSource({"0, 0 pods", "1, 1 pod", "2, 2 pods"})
    void aNounAgreesWithItsCount(int count, String text) {
        assertThat(MessageText.count(count, "pod")).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"0, none", "1, a", "2, a and b", "3, 'a, b and c'", "5, 'a, b, c and 2 more'"})
    void aListReadsAsEnglishAndIsBounded(int size, String text) {
        assertThat(MessageText.list(List.of("a", "b", "c", "d", "e").subList(0, size), 3))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "0123456789, 0123456789",
        "0123456789a, 01...6789a",
        "0😀345😀7890, 0...7890",
        "😀2345😀789a, 😀...789a"
    })
    void removingTheMiddleSplitsNoCodePoint(String message, String shortened) {
        assertThat(MessageText.abbreviateMiddle(message, 10)).isEqualTo(shortened);
    }
}

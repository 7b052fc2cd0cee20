package dev.portolan.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.IntStream;

class UnifiedDiffTest {
    /** Each character stands for one line. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "abc          | abc          | ''",
                "''           | ab           | @@ -0,0 +1,2 @@/+a/+b",
                "a            | ''           | @@ -1 +0,0 @@/-a",
                "abcdefghi    | abcdXfghi    | @@ -2,7 +2,7 @@/ b/ c/ d/-e/+X/ f/ g/ h",
                "aXbcdefgY    | abcdefg      | @@ -1,9 +1,7 @@/ a/-X/ b/ c/ d/ e/ f/ g/-Y",
                "XabcdefgY    | abcdefg      | @@ -1,4 +1,3 @@/-X/ a/ b/ c/@@ -6,4 +5,3 @@/ e/ f/"
                        + " g/-Y"
            })
    void givesTheHunksOfDiffU(String before, String after, String expected) {
        assertThat(String.join("/", UnifiedDiff.hunks(lines(before), lines(after))))
                .isEqualTo(expected);
    }

    @Test
    void showsHugeTextsAsReplacedInsteadOfAligningThem() {
        List<String> numbers = IntStream.range(0, 100_000).mapToObj(Integer::toString).toList();

        assertThat(UnifiedDiff.hunks(numbers, numbers.reversed())).hasSize(200_001);
    }

    private static List<String> lines(String characters) {
        return characters.chars().mapToObj(Character::toString).toList();
    }
}

package dev.portolan.model.quantity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.interpreters.quantity.Quantity;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

final class QuantityTest {
    @ParameterizedTest
    @CsvSource({
        "0.5,500m",
        "1000m,1",
        "1500,1500",
        "2000,2k",
        "1024Mi,1Gi",
        "1.5Gi,1536Mi",
        "0.5Ki,512",
        "12e6,12e6",
        "-0.0001,-1m",
        "1e-9999,1e-3",
        "0Gi,0"
    })
    void formatsAsKubernetesDoes(String text, String canonical) {
        assertThat(Quantity.canonical(text, Quantity.MILLI_SCALE)).contains(canonical);
    }

    @ParameterizedTest
    @CsvSource({
        "1,1000",
        "250m,250",
        "1.5,1500",
        ".5,500",
        "1k,1000000",
        "0.0001,1",
        "100u,1",
        "2e1,20000",
        "+1,1000"
    })
    void parsesCpuAsMillicoresAndRoundsUp(String text, long millicores) {
        assertThat(Quantity.parseMilli(text)).isEqualTo(millicores);
    }

    @ParameterizedTest
    @CsvSource({
        "1Ki,1024",
        "1.5Gi,1610612736",
        "1G,1000000000",
        "128974848,128974848",
        "123Mi,128974848",
        "1E,1000000000000000000"
    })
    void parsesMemoryAsBytes(String text, long bytes) {
        assertThat(Quantity.parseWhole(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lots", "1 Gi", "1gi", "--1", "1.2.3", "Ki", "9223372036854775808"})
    void rejectsMalformedAndOversizedQuantities(String text) {
        assertThatThrownBy(() -> Quantity.parseWhole(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + text + "\"");
    }

    @Test
    void writesVectorsAsKubernetesDoes() {
        ResourceVector vector =
                ResourceVector.parse(
                        Map.of(
                                "cpu",
                                "1500m",
                                "memory",
                                "2Gi",
                                "pods",
                                "3",
                                "example.com/gpu",
                                "2"));

        assertThat(vector.toResourceList())
                .isEqualTo(
                        Map.of(
                                "cpu",
                                "1500m",
                                "memory",
                                "2Gi",
                                "pods",
                                "3",
                                "example.com/gpu",
                                "2"));
        assertThat(vector.times(2).minus(vector)).isEqualTo(vector);
    }

    @Test
    void countsHowOftenARequestFitsByItsScarcestResource() {
        ResourceVector free =
                ResourceVector.parse(Map.of("cpu", "4", "memory", "8Gi", "pods", "110"));

        assertThat(
                        free.fitCount(
                                ResourceVector.parse(
                                        Map.of("cpu", "500m", "memory", "3Gi", "pods", "1"))))
                .isEqualTo(2);
        assertThat(free.fitCount(ResourceVector.parse(Map.of("example.com/gpu", "1")))).isZero();
        assertThat(free.fitCount(ResourceVector.ZERO)).isEqualTo(Integer.MAX_VALUE);
        assertThat(
                        ResourceVector.parse(Map.of("cpu", "5", "memory", "9Gi"))
                                .firstInsufficientResource(free))
                .isEqualTo("cpu");
    }
}

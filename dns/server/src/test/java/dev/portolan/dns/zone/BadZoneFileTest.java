package dev.portolan.dns.zone;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.wire.DomainName;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests the error messages for common mistakes in zone files. */
class BadZoneFileTest {
    private static final String SOA = "@ 60 IN SOA ns hostmaster 1 2 3 4 5\n";

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    www 60 IN A 192.0.2.1.7           | zone:2: Invalid address: 192.0.2.1.7
                    www 60 IN A 192.0.2.1 more        | zone:2: unexpected tokens at end of record
                    www 60 IN MX mail                 | zone:2: expected an integer
                    www 60 IN MX 99999 mail           | zone:2: expected an 16 bit unsigned integer
                    www 60 IN ADDRESS 192.0.2.1       | zone:2: Invalid type 'ADDRESS'
                    www sixty IN A 192.0.2.1          | zone:2: Invalid type 'sixty'
                    a..b 60 IN A 192.0.2.1            | zone:2: 'a..b': invalid empty label
                    www 60 IN DS 1 13 2 xyz           | zone:2: invalid hex encoding
                    www 60 IN TYPE65534 \\# 3 aabb    | zone:2: invalid unknown RR encoding: length
                    )                                 | zone:2: invalid close parenthesis
                    www 60 IN TXT ( "a)" b ; )        | zone: line 2: a parenthesis is opened and never closed
                    $ORIGINAL example.org.            | zone:2: Invalid directive: $ORIGINAL
                    $TTL soon                         | zone:2: expected a TTL value
                    $GENERATE 1-x a$ A 10.0.0.$       | zone:2: Invalid $GENERATE range specifier: 1-x
                    $INCLUDE zone                     | zone: $INCLUDE leads back to a file that includes it
                    """)
    void errorIncludesFileLineAndReason(String line, String expectedMessage) throws IOException {
        assertThatThrownBy(() -> read(SOA + line + "\n"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(expectedMessage);
    }

    @ParameterizedTest
    @CsvSource({"''", "www 60 IN A 192.0.2.1"})
    void rejectsZoneWithoutSoa(String text) {
        assertThatThrownBy(() -> read(text + "\n"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("zone: no SOA record for example.org.");
    }

    private void read(String text) throws IOException {
        ZoneFile.read(
                Files.writeString(directory.resolve("zone"), text),
                DomainName.parse("example.org."));
    }
}

package dev.portolan.dns.zone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class ZoneFileTest {
    private static final DomainName ORIGIN = DomainName.parse("example.org.");

    @TempDir private Path directory;

    @Test
    void parsesDirectivesAndMultilineRecords() throws IOException {
        Files.writeString(directory.resolve("db.hosts"), "printer A 192.0.2.9\n");
        Path file =
                write(
                        """
                        $TTL 1H
                        @  IN SOA ns hostmaster (
                               2026010100 ; serial
                               4H 1H 7D 4H )
                           IN NS ns
                        ns    A 192.0.2.1
                        $INCLUDE db.hosts
                        $GENERATE 1-3 node$ A 10.0.0.$
                        $ORIGIN deep.example.org.
                        www 30 IN TXT "one; two" three
                        """);

        Zone zone = ZoneFile.read(file, ORIGIN);

        assertThat(zone.timers())
                .isEqualTo(new Zone.Timers(2026010100, 14400, 3600, 604800, 14400));
        assertThat(zone.axfrRecords())
                .extracting(ResourceRecord::toString)
                .contains(
                        "node3.example.org.\t3600\tIN\tA\t10.0.0.3",
                        "printer.example.org.\t3600\tIN\tA\t192.0.2.9",
                        "www.deep.example.org.\t30\tIN\tTXT\t\"one; two\" three");
        assertThat(ZoneFile.serial(file, ORIGIN)).isEqualTo(2026010100);
    }

    @Test
    void errorIncludesFileAndLine() throws IOException {
        Path file =
                write(
                        """
                        @ 60 IN SOA ns hostmaster 1 2 3 4 5
                        www 60 IN A 192.0.2.1.7
                        """);

        assertThatThrownBy(() -> ZoneFile.read(file, ORIGIN))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("db.example.org:2:");
    }

    @Test
    void relativeNamesUseGivenOrigin() throws IOException {
        Path file = write("@ 60 SOA ns hostmaster 1 2 3 4 5\nwww 60 A 192.0.2.1\n");
        DomainName other = DomainName.parse("example.net.");

        assertThat(
                        ZoneFile.read(file, other)
                                .lookup(
                                        DomainName.parse("www.example.net."),
                                        RecordType.A,
                                        false,
                                        AnswerRules.COREDNS)
                                .answers())
                .hasSize(1);
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("db.example.org"), text);
    }
}

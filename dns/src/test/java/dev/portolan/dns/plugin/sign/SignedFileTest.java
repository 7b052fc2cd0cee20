package dev.portolan.dns.plugin.sign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.Setups;
import dev.portolan.dns.plugin.ServerParts;
import dev.portolan.dns.plugin.dnssec.KeyFiles;
import dev.portolan.dns.plugin.dnssec.SigningKey;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;

class SignedFileTest {
    private static final String ZONE =
            """
            $TTL 30M
            @      IN SOA  ns.example.org. admin.example.org. 1 4H 1H 7D 4H
                   IN NS   ns
            ns     IN A    192.0.2.1
            *.wild IN TXT  "any"
            a.b.c  IN AAAA 2001:db8::1
            sub    IN NS   ns.sub
            ns.sub IN A    192.0.2.2
            safe   IN NS   ns.sub
                   IN DS   18512 13 2 D4E806322598BC97A003EF1ACDFF352EEFF7B42DBB0D41B8224714C36AEF08D9
            """;

    @TempDir Path folder;

    private Instant now = Instant.now();
    private SignedFile file;

    @BeforeEach
    void write() throws Exception {
        Files.writeString(folder.resolve("db.example.org"), ZONE);
        KeyFiles.write(folder.resolve("Kexample.org.+013+1"), "example.org.", KeyFiles.ENTRY_POINT);
        file =
                new SignedFile(
                        DomainName.parse("example.org."),
                        folder.resolve("db.example.org"),
                        folder.resolve("db.example.org.signed"),
                        List.of(SigningKey.read(folder.resolve("Kexample.org.+013+1"))),
                        () -> now,
                        new SplittableRandom(1));
    }

    @Test
    void isMadeAnewWhenItIsMissingOrOldAndNotBefore() throws IOException {
        assertThat(file.reason()).contains("there is no signed file");

        file.renew();
        assertThat(file.reason()).isEmpty();

        now = now.plus(SignedFile.RENEWED_AFTER);
        assertThat(file.reason()).hasValueSatisfying(why -> assertThat(why).contains("signed at"));
    }

    @Test
    void saysTheTimeInItsSerial() throws IOException {
        file.renew();

        assertThat(Files.readString(folder.resolve("db.example.org.signed")))
                .contains(" " + now.getEpochSecond() + " ")
                .contains("CDS")
                .contains("CDNSKEY");
    }

    @Test
    void isValidForTheToolOfBind() throws Exception {
        file.renew();

        Process process =
                new ProcessBuilder(
                                ExternalPrograms.require("dnssec-verify").toString(),
                                "-z",
                                "-o",
                                "example.org.",
                                folder.resolve("db.example.org.signed").toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void theDirectiveFindsItsKeysInAFolder() throws Exception {
        var parts = new ServerParts();
        Setups.setUp(
                new SignSetup(),
                "sign %s/db.example.org example.org {\nkey directory %s\ndirectory %s\n}"
                        .formatted(folder, folder, folder),
                () -> now,
                parts);

        try (AutoCloseable task = parts.tasks().getFirst().get()) {
            assertThat(task).isNotNull();
            assertThat(folder.resolve("db.example.org.signed")).exists();
        }
    }

    @Test
    void keepsWhatThereIsWhenTheZoneIsBroken() throws IOException {
        file.renew();
        String before = Files.readString(folder.resolve("db.example.org.signed"));
        Files.writeString(folder.resolve("db.example.org"), "@ IN SOA broken");
        now = now.plus(Duration.ofDays(30));

        file.renew();

        assertThat(Files.readString(folder.resolve("db.example.org.signed"))).isEqualTo(before);
    }
}

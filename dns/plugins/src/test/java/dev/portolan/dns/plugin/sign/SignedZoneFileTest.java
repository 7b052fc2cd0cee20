package dev.portolan.dns.plugin.sign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.PluginSetupRunner;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.plugin.dnssec.DnssecKeyFiles;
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
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;

class SignedZoneFileTest {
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

    @TempDir Path directory;

    private Instant now = Instant.now();
    private SignedZoneFile file;

    @BeforeEach
    void writeZoneAndKey() throws Exception {
        Files.writeString(directory.resolve("db.example.org"), ZONE);
        DnssecKeyFiles.write(
                directory.resolve("Kexample.org.+013+1"), "example.org.", DnssecKeyFiles.KSK_FLAGS);
        file =
                new SignedZoneFile(
                        DomainName.parse("example.org."),
                        directory.resolve("db.example.org"),
                        directory.resolve("db.example.org.signed"),
                        List.of(SigningKey.read(directory.resolve("Kexample.org.+013+1"))),
                        () -> now,
                        new SplittableRandom(1));
    }

    @Test
    void signsOnlyWhenCopyIsMissingOrOld() throws IOException {
        assertThat(file.reasonToSign()).contains("there is no signed file");

        file.signIfDue();
        assertThat(file.reasonToSign()).isEmpty();

        now = now.plus(SignedZoneFile.RESIGN_AFTER);
        assertThat(file.reasonToSign())
                .hasValueSatisfying(reason -> assertThat(reason).contains("signed at"));
    }

    @Test
    void usesSigningTimeAsSerialAndAddsCdsRecords() throws IOException {
        file.signIfDue();

        assertThat(Files.readString(directory.resolve("db.example.org.signed")))
                .contains(" " + now.getEpochSecond() + " ")
                .contains("CDS")
                .contains("CDNSKEY");
    }

    @Test
    void passesBindDnssecVerify() throws Exception {
        file.signIfDue();

        Process process =
                new ProcessBuilder(
                                ExternalPrograms.require("dnssec-verify").toString(),
                                "-z",
                                "-o",
                                "example.org.",
                                directory.resolve("db.example.org.signed").toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void directiveFindsKeysInDirectory() throws Exception {
        var context = new ServerContext();
        PluginSetupRunner.setUp(
                "sign",
                new SignSetup(),
                "sign %s/db.example.org example.org {\nkey directory %s\ndirectory %s\n}"
                        .formatted(directory, directory, directory),
                () -> now,
                context);

        try (AutoCloseable task = context.tasks().getFirst().get()) {
            assertThat(task).isNotNull();
            assertThat(directory.resolve("db.example.org.signed")).exists();
        }
    }

    @Test
    void keepsSignedCopyWhenSourceIsInvalid() throws IOException {
        file.signIfDue();
        String before = Files.readString(directory.resolve("db.example.org.signed"));
        Files.writeString(directory.resolve("db.example.org"), "@ IN SOA broken");
        now = now.plus(Duration.ofDays(30));

        file.signIfDue();

        assertThat(Files.readString(directory.resolve("db.example.org.signed"))).isEqualTo(before);
    }

    @Test
    void replacesCorruptSignedCopy() throws IOException {
        Files.writeString(file.target(), "@ IN SOA broken");

        file.signIfDue();

        assertThat(file.target()).content().contains("RRSIG");
    }

    @Test
    void signsAgainAfterAnEdit() throws IOException {
        file.signIfDue();
        Files.setLastModifiedTime(file.target(), FileTime.from(now.minusSeconds(60)));
        Files.writeString(file.source(), ZONE + "added IN A 192.0.2.9\n");

        file.signIfDue();

        assertThat(file.target()).content().contains("192.0.2.9");
        assertThat(file.reasonToSign()).isEmpty();
    }
}

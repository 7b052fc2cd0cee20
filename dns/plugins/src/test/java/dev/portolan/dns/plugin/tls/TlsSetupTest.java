package dev.portolan.dns.plugin.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.fixture.DnsTestCertificates;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;

class TlsSetupTest {
    @TempDir static Path directory;

    @BeforeAll
    static void writeCertificates() throws Exception {
        var certificates = new DnsTestCertificates(directory);
        certificates.issue("one", "EC");
        certificates.issue("two", "EC");
        certificates.issue("rsa", "RSA");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "one.pem one.key | ",
                "rsa.pem rsa.key ca.pem | ",
                "one.pem | Wrong argument count",
                "none.pem one.key | none.pem: No such file",
                "one.pem two.key | two.key: the key does not belong",
                "one.pem rsa.key | rsa.key: the key does not belong",
                "one.key one.key | one.key",
                "one.pem one.pem | has no private key",
            })
    void requiresExistingAndMatchingFiles(String files, String problem) {
        List<CorefileProblem> problems =
                check("tls://. {\n tls " + inDirectory(files) + "\n whoami\n}\n");

        if (problem == null) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(problems)
                    .singleElement()
                    .asString()
                    .startsWith("Corefile:2 - plugin/tls: ")
                    .contains(problem);
        }
    }

    @Test
    void blocksOnSameAddressMustShareCertificate() {
        String first = "tls://a.org {\n tls " + inDirectory("one.pem one.key") + "\n whoami\n}\n";

        assertThat(check(first + "tls://b.org {\n whoami\n}\n")).isEmpty();
        assertThat(check(first + first.replace("a.org", "b.org"))).isEmpty();
        String other = first.replace("a.org", "b.org").replace("one.", "two.");
        assertThat(check((first + other).replace("tls://", "dns://"))).isEmpty();
        assertThat(check(first + other))
                .singleElement()
                .hasToString(
                        "Corefile:5 - cannot serve tls://b.org.:853: another server block of"
                                + " tls://:853 has different TLS settings");
    }

    private static String inDirectory(String files) {
        return directory + "/" + files.replace(" ", " " + directory + "/");
    }

    private static List<CorefileProblem> check(String corefile) {
        return DnsServer.check(Corefile.parse(corefile), DnsOptions.DEFAULT);
    }
}

package dev.portolan.model.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests how certificates are found in a PEM text. */
class PemTest {
    private static final String CERTIFICATE =
            """
            -----BEGIN CERTIFICATE-----
            MIG+MHICAQEwBQYDK2VwMAwxCjAIBgNVBAMMAWEwHhcNMjYxMjI3MDU1NzA0WhcN
            MjYxMjI4MDU1NzA0WjAMMQowCAYDVQQDDAFhMCowBQYDK2VwAyEAUkJNg2XuPa6e
            lET8FWAMpOjBwfGNTPIZ93o8BYTH3xwwBQYDK2VwA0EAq4ExiZZgS6T6Ror0pEfM
            6cnlY0RE6XT7DUNXXHhL2Ee1oltU6gMm7RKYZQrW6gAD0beFJzHVTye78/7EKKeW
            AA==
            -----END CERTIFICATE-----
            """;

    @Test
    void readsEveryCertificateAndSkipsTheRest() {
        String bundle =
                "# a comment\n"
                        + CERTIFICATE.replace("\n", " \r\n")
                        + CERTIFICATE.replace("CERTIFICATE", "CERTIFICATE REQUEST")
                        + CERTIFICATE.strip();

        assertThat(Pem.parseCertificates("ca", bundle))
                .map(Pem::encode)
                .containsExactly(CERTIFICATE, CERTIFICATE);
    }

    @Test
    void rejectsABundleWithATruncatedCertificate() {
        String truncated = CERTIFICATE.replace("-----END CERTIFICATE-----\n", "");

        assertThatThrownBy(() -> Pem.parseCertificates("ca", truncated + CERTIFICATE))
                .hasMessageStartingWith("ca: is not a readable PEM certificate");
    }
}

package dev.portolan.model.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

class DocumentTest {
    private static final String SECRET =
            "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"namespace\":\"shop\",\"name\":\"db\","
                + "\"annotations\":{\"kubectl.kubernetes.io/last-applied-configuration\":\"c3dvcmRmaXNo\"}},"
                + "\"data\":{\"password\":\"c3dvcmRmaXNo\"}}";

    @Test
    void toStringRedactsSecrets() {
        Document secret = Document.parse(SECRET);

        assertThat(secret).hasToString("Secret shop/db, values not shown");
        assertThat(Write.create(ResourceKey.of(ResourceType.SECRETS, "db"), secret))
                .asString()
                .doesNotContain("c3dvcmRmaXNo");
    }

    @Test
    void jsonSurvivesARoundTrip() {
        assertThat(Document.parse(SECRET).toJson()).isEqualTo(SECRET);
    }

    @Test
    void toStringShowsOtherObjectsInFull() {
        String configMap = "{\"kind\":\"ConfigMap\",\"data\":{\"colour\":\"blue\"}}";
        assertThat(Document.parse(configMap)).hasToString(configMap);
    }

    @Test
    void anOptionalFieldThatIsAbsentOrNullIsEmpty() {
        record Fields(Optional<String> absent, Optional<Instant> unset) {}

        assertThat(Document.parse("{\"unset\": null}").read(Fields.class))
                .isEqualTo(new Fields(Optional.empty(), Optional.empty()));
    }
}

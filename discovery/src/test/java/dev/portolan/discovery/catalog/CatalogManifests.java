package dev.portolan.discovery.catalog;

import java.time.Instant;

/** JSON objects for the service {@code boutique/cart} and its member clusters. */
final class CatalogManifests {
    private CatalogManifests() {}

    static String readyServiceJson(String cluster) {
        return memberServiceJson(
                cluster,
                "\"clusterIps\":[\"10.41.0.9\"],\"endpoints\":[{\"address\":\"10.1.0.1\",\"ready\":true}]");
    }

    static String exportJson() {
        return "{\"metadata\":{\"namespace\":\"boutique\",\"name\":\"cart\"}}";
    }

    static String memberServiceJson(String cluster, String specFields) {
        return """
        {"metadata":{"namespace":"boutique","name":"cart.%s"},
         "spec":{"service":"cart","cluster":"%s",%s}}
        """
                .formatted(cluster, cluster, specFields);
    }

    static String memberJson(String name, String ready) {
        return memberJson(name, ready, Instant.parse("2026-01-01T00:00:00Z"));
    }

    static String memberJson(String name, String ready, Instant since) {
        return """
        {"metadata":{"name":"%s"},"spec":{"endpoint":"https://127.0.0.1:6443"},
         "status":{"conditions":[{"type":"Ready","status":"%s","reason":"","message":"",
          "lastTransitionTime":"%s"}]}}
        """
                .formatted(name, ready, since);
    }
}

package dev.portolan.daemon.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.model.fixture.PrometheusScraper;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the dashboards, the alert rules and the metrics reference, to compare them with running
 * nodes.
 */
public final class MonitoringFiles {
    private static final Path ROOT = Path.of("..");
    private static final Pattern REFERENCE_ROW =
            Pattern.compile("(?m)^\\| `(portolan_\\w+)` \\| (\\w+) \\|([^|]*)\\|");
    private static final Pattern TYPE_LINE = Pattern.compile("(?m)^# TYPE (portolan_\\w+) (\\w+)$");
    private static final Pattern VARIABLE_QUERY = Pattern.compile("label_values\\((.*), (\\w+)\\)");

    /** The type and label names of a metric. */
    public record Shape(String type, Set<String> labels) {}

    private MonitoringFiles() {}

    public static String rules() throws IOException {
        return Files.readString(ROOT.resolve("deploy/prometheus/alerts.yaml"));
    }

    public static List<InetSocketAddress> targets(List<PortolanNode> nodes) {
        return nodes.stream().map(node -> node.dns().httpAddresses().get("prometheus")).toList();
    }

    /**
     * Returns the queries of a dashboard's panels and variables, with every variable set to All.
     */
    public static List<String> queries(String dashboard) throws IOException {
        Document json =
                Document.parse(
                        Files.readString(ROOT.resolve("deploy/grafana/" + dashboard + ".json")));
        List<String> queries = new ArrayList<>(json.node().findValuesAsText("expr"));
        assertThat(queries).hasSizeGreaterThanOrEqualTo(json.items("panels").size()).isNotEmpty();
        for (JsonNode variable : json.items("templating", "list")) {
            Matcher values = VARIABLE_QUERY.matcher(variable.path("query").asText());
            if (values.matches()) {
                // Selects the series that have the label.
                queries.add(
                        "%s unless on (%s) vector(1)".formatted(values.group(1), values.group(2)));
            }
        }
        return queries.stream()
                .map(query ->
                        query.replaceAll("\\$__(rate_interval|range)", "10m")
                                .replaceAll("\\$(job|instance|member|namespace)", ".*"))
                .toList();
    }

    /** Returns the queries of the dashboards for which Prometheus has no number. */
    public static List<String> queriesWithoutData(
            PrometheusScraper prometheus, String... dashboards)
            throws IOException, InterruptedException {
        List<String> empty = new ArrayList<>();
        for (String dashboard : dashboards) {
            for (String query : queries(dashboard)) {
                if (prometheus.query(query).stream().allMatch("NaN"::equals)) {
                    empty.add(query);
                }
            }
        }
        return empty;
    }

    /** Returns the metrics that docs/reference/metrics.md lists. */
    public static Map<String, Shape> documented() throws IOException {
        Map<String, Shape> metrics = new TreeMap<>();
        REFERENCE_ROW
                .matcher(Files.readString(ROOT.resolve("docs/reference/metrics.md")))
                .results()
                .forEach(row ->
                        metrics.put(
                                row.group(1),
                                new Shape(row.group(2), matches("`(\\w+)`", row.group(3)))));
        return metrics;
    }

    /**
     * Returns the {@code portolan_*} metrics that the nodes serve, without the histograms' {@code
     * _max}.
     */
    public static Map<String, Shape> served(List<PortolanNode> nodes)
            throws IOException, InterruptedException {
        Map<String, Shape> metrics = new TreeMap<>();
        for (PortolanNode node : nodes) {
            String text = scrape(node);
            TYPE_LINE
                    .matcher(text)
                    .results()
                    .filter(line -> !line.group(1).endsWith("_seconds_max"))
                    .forEach(line -> {
                        String labels =
                                String.join(
                                        ",",
                                        matches(
                                                "(?m)^" + line.group(1) + "(?:_count)?\\{(.*)}",
                                                text));
                        metrics.put(
                                line.group(1),
                                new Shape(line.group(2), matches("(\\w+)=\"", labels)));
                    });
        }
        return metrics;
    }

    public static String scrape(PortolanNode node) throws IOException, InterruptedException {
        URI url =
                URI.create(
                        "http://127.0.0.1:"
                                + targets(List.of(node)).getFirst().getPort()
                                + "/metrics");
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(url).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static Set<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}

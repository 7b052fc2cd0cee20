package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.fixture.PrometheusScraper;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/**
 * Measures the shipped forecast on a real Prometheus, beside {@code predict_linear}. The series are
 * generated, with hourly samples, daily and weekly cycles, and noise. The guide must show the
 * result.
 */
@Tag("long")
@Timeout(300)
class ForecastAccuracyIT {
    private static final int SERIES = 100;
    private static final int HOURS = 70 * 24;
    private static final int WARM_UP_HOURS = 14 * 24;
    private static final int FOR_HOURS = 6;
    private static final String RATIO = "portolan:fullness:ratio";

    private enum Shape {
        STEADY,
        STEP,
        GROWING
    }

    private final long start =
            Instant.now().truncatedTo(ChronoUnit.HOURS).getEpochSecond() - 3_600L * HOURS;
    private final Map<String, Integer> firstFullHour = new HashMap<>();

    @Test
    void theGuideShowsTheFalseAlarmsAndTheLeadTime(@TempDir Path directory) throws Exception {
        AlertRulesIT.promtool(
                "tsdb",
                "create-blocks-from",
                "openmetrics",
                "--max-block-duration=9999h",
                Files.writeString(directory.resolve("series"), series()).toString(),
                directory.resolve("data").toString());
        try (var prometheus = PrometheusScraper.start(List.of(), "groups: []", directory)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !prometheus.query("vector(1)").isEmpty());
            String rows =
                    row("The shipped rule", shippedExpression(), prometheus)
                            + row(
                                    "`predict_linear` over a day",
                                    "predict_linear(" + RATIO + "[1d], 14 * 86400) > 1",
                                    prometheus)
                            + row(
                                    "`predict_linear` over a week",
                                    "predict_linear(" + RATIO + "[1w], 14 * 86400) > 1",
                                    prometheus);
            assertThat(Files.readString(Path.of("../docs/guides/member-rules.md")))
                    .withFailMessage("the guide lacks:%n%s", rows)
                    .contains(rows);
        }
    }

    private String series() {
        var random = new Random(1);
        var text = new StringBuilder();
        for (Shape shape : Shape.values()) {
            for (int i = 0; i < SERIES; i++) {
                String name = shape + "-" + i;
                double peak = random.nextDouble(0.5, 0.85);
                double daily = random.nextDouble(0.05, 0.25);
                double weekend = random.nextDouble(0.05, 0.2);
                int phase = random.nextInt(168);
                int eventHour = random.nextInt(35 * 24, 60 * 24);
                for (int hour = 0; hour < HOURS; hour++) {
                    double rise =
                            switch (shape) {
                                case STEADY -> 0;
                                case STEP -> hour < eventHour ? 0 : 0.1;
                                case GROWING -> (1 - peak) * hour / eventHour;
                            };
                    double cycles =
                            daily * Math.pow(Math.sin((hour + phase) * Math.PI / 24), 2)
                                    + ((hour + phase) % 168 < 48 ? weekend : 0);
                    double share =
                            Math.clamp(peak + rise - cycles + random.nextGaussian(0, 0.01), 0, 1);
                    if (share == 1) {
                        firstFullHour.putIfAbsent(name, hour);
                    }
                    text.append(
                            RATIO
                                    + "{member=\""
                                    + name
                                    + "\"} "
                                    + share
                                    + " "
                                    + (start + 3_600L * hour)
                                    + "\n");
                }
            }
        }
        return text + "# EOF\n";
    }

    /** Returns the alert's expression with the recording rules written out. */
    private static String shippedExpression() throws IOException {
        Map<String, String> rules = new HashMap<>();
        new YAMLMapper()
                .readTree(Path.of("prometheus/member-rules.yaml").toFile())
                .findParents("expr")
                .forEach(rule ->
                        rules.put(
                                rule.path("alert").asText(rule.path("record").asText()),
                                rule.path("expr").asText()));
        String expression = rules.get("PortolanMemberFillingUp").replaceAll("\\{.*}", "");
        for (String name :
                List.of("portolan:fullness:days_left", "portolan:fullness:growth_per_day")) {
            expression = expression.replace(name, "(" + rules.get(name) + ")");
        }
        return expression;
    }

    private String row(String title, String expression, PrometheusScraper prometheus)
            throws InterruptedException {
        // The first hour after the warm-up at which the condition has held for long enough.
        String firing =
                "count_over_time((%s)[%dm:1h]) > %d"
                        .formatted(expression, 60 * FOR_HOURS + 1, FOR_HOURS);
        String first =
                "min_over_time(((%s) * 0 + (time() - %d) / 3600)[%dh:1h] @ %d)"
                        .formatted(
                                firing, start, HOURS - WARM_UP_HOURS, start + 3_600L * HOURS - 1);
        Map<String, Double> alarms = prometheus.valuesBy(first, "member");
        double[] leadDays =
                firstFullHour.entrySet().stream()
                        .mapToDouble(full ->
                                (full.getValue() - alarms.getOrDefault(full.getKey(), Double.NaN))
                                        / 24)
                        .filter(days -> days > 0)
                        .sorted()
                        .toArray();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %d | %d of %d | %.0f, %.0f, %.0f |\n",
                title,
                count(alarms, Shape.STEADY),
                count(alarms, Shape.STEP),
                leadDays.length,
                firstFullHour.size(),
                leadDays[0],
                leadDays[leadDays.length / 2],
                leadDays[leadDays.length - 1]);
    }

    private static long count(Map<String, Double> alarms, Shape shape) {
        return alarms.keySet().stream().filter(name -> name.startsWith(shape.name())).count();
    }
}

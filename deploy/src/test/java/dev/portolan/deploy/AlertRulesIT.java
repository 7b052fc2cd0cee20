package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.portolan.daemon.Portolan;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tests the alert rules with promtool, and that their tests, runbooks and metrics exist. */
@Timeout(60)
@Tag("slow")
class AlertRulesIT {
    private static final Path[] RULES = {
        Path.of("prometheus", "alerts.yaml"), Path.of("prometheus", "member-rules.yaml")
    };
    private static final Path[] TESTS = {
        Path.of("prometheus", "alerts.test.yaml"), Path.of("prometheus", "member-rules.test.yaml")
    };
    private static final Path RUNBOOKS = Path.of("prometheus", "runbooks");
    private static final Path GUIDE = Path.of("..", "docs", "guides", "monitoring.md");

    @Test
    void promtoolAcceptsTheRulesAndPassesTheirTests() throws Exception {
        for (int i = 0; i < RULES.length; i++) {
            promtool("check", "rules", RULES[i].toString());
            promtool("test", "rules", TESTS[i].toString());
        }
    }

    @Test
    void everyAlertHasARunbookAndIsTestedFiringAndSilent() throws IOException {
        List<String> alerts = matches("- alert: (\\w+)", RULES);

        assertThat(alerts)
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .isEqualTo(matches("runbook_url: '.*}}/(\\w+)\\.md'", RULES))
                .isEqualTo(matches("alertname: (\\w+), eval_time: \\w+, exp_alerts: \\[\\{", TESTS))
                .isEqualTo(matches("alertname: (\\w+), eval_time: \\w+}", TESTS))
                .isEqualTo(matches("\\| \\[(\\w+)]", RUNBOOKS.resolve("README.md")));
        assertThat(files(RUNBOOKS)).hasSize(alerts.size() + 1);
        for (String alert : alerts) {
            assertThat(RUNBOOKS.resolve(alert + ".md"))
                    .content()
                    .startsWith("# " + alert)
                    .contains("## Impact", "## Diagnose", "## Fix");
        }
    }

    @Test
    void everyMetricOfARuleOrDashboardIsInTheReference() throws IOException {
        List<String> documented =
                matches(
                        "\\| `(portolan_\\w+)` \\|",
                        Path.of("..", "docs", "reference", "metrics.md"));
        for (Path file :
                Stream.concat(Stream.of(RULES), files(Path.of("grafana")).stream()).toList()) {
            assertThat(matches("(portolan_(?!runbooks)\\w+?)(?:_bucket|_count)?\\b", file))
                    .as("%s", file)
                    .isNotEmpty()
                    .isSubsetOf(documented);
        }
    }

    @Test
    void everyCommandOfARunbookOrTheGuideParses() throws IOException {
        List<String> commands = new ArrayList<>();
        for (Path page : Stream.concat(Stream.of(GUIDE), files(RUNBOOKS).stream()).toList()) {
            commands.addAll(matches("(?m)(?:^ +|`)(?:\\./)?portolan ([^`\n]+)", page));
        }

        assertThat(commands).contains("dr failover NAME -n NAMESPACE");
        for (String command : commands) {
            String[] arguments =
                    command.replace("MEMBER", "fra")
                            .replace("NAMESPACE", "shop")
                            .replace("NAME", "db")
                            .split(" ", -1);
            assertThatCode(() -> Portolan.commandLine().parseArgs(arguments))
                    .as("portolan %s", command)
                    .doesNotThrowAnyException();
        }
    }

    static void promtool(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(ExternalPrograms.require("promtool").toString());
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static List<String> matches(String regex, Path... files) throws IOException {
        var text = new StringBuilder();
        for (Path file : files) {
            text.append(Files.readString(file));
        }
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}

package dev.portolan.daemon.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.portolan.daemon.Portolan;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParseResult;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tests the commands on all pages. It runs their shell blocks against a simulated federation,
 * unless a comment says why one cannot run there. Those blocks, and commands within sentences, are
 * only parsed.
 */
class PageCommandsIT {
    /**
     * A command at the start of a line or after a shell operator. The group has its arguments.
     * {@code bench} and {@code chaos} are programs of other modules, and a zone or a brace marks
     * the DNS plugin's directive.
     */
    private static final Pattern COMMAND =
            Pattern.compile(
                    """
                    (?mx) (?: ^ | [|;&(] | \\ --\\  ) \\ * (?: \\$\\  | sudo\\ (?:-u\\ \\w+\\ )? | \\w+=\\S*\\  )*
                    (?: kubectl\\  | \\S*/ )? portolan\\ (?! bench | chaos | clusterset | .*\\{$ )
                    ( (?: '[^']*' | "[^"]*" | (?! \\ \\d?> ) [^|;&<\\#)\\n] )+ )
                    """);

    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");

    /** A shell variable, or a word in capitals. The value 1 is valid as a name and as a number. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\w+|\\b[A-Z]{2,}\\b");

    private static final CommandLine PORTOLAN = collectingErrors(Portolan.commandLine());

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> everyUnmarkedShellBlockRuns(@TempDir Path directory) throws Exception {
        Pattern selected = Pattern.compile(System.getProperty("portolan.page", ""));
        Map<Path, String> scripts =
                PageCode.ofAllPages().stream()
                        .filter(code -> code.isShell() && !code.isMarked())
                        .collect(
                                Collectors.groupingBy(
                                        PageCode::page,
                                        TreeMap::new,
                                        Collectors.mapping(
                                                PageCode::commands, Collectors.joining())));
        assertThat(scripts).hasSizeGreaterThan(50);
        var shell = new PageShell(directory, Path.of("target/portolan.jar"));
        Stream<DynamicTest> pages =
                scripts.keySet().stream()
                        .filter(page -> selected.matcher(page.toString()).find())
                        .map(page ->
                                dynamicTest(
                                        page.toString(),
                                        () -> shell.assertRuns(page, scripts.get(page))));
        return pages.onClose(shell::close);
    }

    @Test
    void everyMarkedBlockIsValidShell() throws Exception {
        String bash = ExternalPrograms.require("bash").toString();
        assertThat(PageCode.ofAllPages())
                .filteredOn(PageCode::isMarked)
                .isNotEmpty()
                .allSatisfy(code ->
                        assertThat(
                                        new ProcessBuilder(bash, "-n", "-c", code.commands())
                                                .start()
                                                .waitFor())
                                .isZero());
    }

    @Test
    void everyCommandParses() throws IOException {
        List<PageCode> code = PageCode.ofAllPages();

        assertThat(code.stream().flatMap(each -> commands(each).stream()))
                .hasSizeGreaterThan(300)
                .contains(
                        "nodes add b=10.0.0.2:7443",
                        "encryption status",
                        "init --data-dir ~/portolan",
                        "backup verify /backup/monday.portolan",
                        "what-if lose aws-frankfurt",
                        "drain aws-frankfurt",
                        "explain job/train");
        assertThat(code.stream().flatMap(each -> errors(each).stream())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "sh, kubectl portolan statu, statu",
        "sh, cat a | ./portolan status --wide > b, --wide",
        "sh, portolan drain, Missing required",
        "span, portolan drain --redo, --redo"
    })
    void reportsAWrongCommand(String language, String text, String expected) {
        assertThat(errors(new PageCode(Path.of("a.md"), language, text, false)))
                .singleElement()
                .asString()
                .contains(expected);
    }

    private static List<String> commands(PageCode code) {
        return COMMAND.matcher(code.text().replace("\\\n", ""))
                .results()
                .map(match -> match.group(1).strip())
                .toList();
    }

    /** Returns the parser's errors. A command within a sentence may leave out its arguments. */
    private static List<String> errors(PageCode code) {
        List<String> errors = new ArrayList<>();
        for (String command : commands(code)) {
            String[] words =
                    WORD.matcher(PLACEHOLDER.matcher(command).replaceAll("1"))
                            .results()
                            .map(word -> word.group().replaceAll("['\"]", ""))
                            .toArray(String[]::new);
            for (ParseResult level = PORTOLAN.parseArgs(words);
                    level != null;
                    level = level.subcommand()) {
                for (Exception error : level.errors()) {
                    if (!(error instanceof MissingParameterException
                            && code.language().equals(PageCode.SPAN))) {
                        errors.add(
                                "%s: portolan %s: %s"
                                        .formatted(code.page(), command, error.getMessage()));
                    }
                }
            }
        }
        return errors;
    }

    private static CommandLine collectingErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(PageCommandsIT::collectingErrors);
        return command;
    }
}

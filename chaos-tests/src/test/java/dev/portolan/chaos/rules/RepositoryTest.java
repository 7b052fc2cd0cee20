package dev.portolan.chaos.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.version.PortolanVersion;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Enforces repository conventions: content that must not be committed, and the documentation that
 * each module and package must have.
 */
class RepositoryTest {
    private static final Path ROOT = findRoot();

    /** An absolute path specific to a build machine. Does not match "network/" or "{x}/work/". */
    private static final Pattern BUILD_MACHINE_PATH =
            Pattern.compile("(?<![\\w.}$*~/-])/(?:work|root)/[\\w.]");

    /**
     * Package registry hosts, which belong in each machine's settings. The literals are split so
     * that this file does not match.
     */
    private static final List<String> REGISTRY_HOSTS =
            List.of(
                    "repo.maven" + ".apache.org",
                    "repo1.maven" + ".org",
                    "central.sonatype" + ".com",
                    "oss.sonatype" + ".org",
                    "registry.npmjs" + ".org",
                    "pypi" + ".org",
                    "deb.debian" + ".org",
                    "packages.adoptium" + ".net",
                    "plugins.gradle" + ".org");

    private static final Pattern WRAPPER =
            Pattern.compile(
                    "(.*/)?(mvnw(\\.cmd)?|gradlew(\\.bat)?|\\.mvn/wrapper/.*|gradle/wrapper/.*)");

    private static final Pattern JAVADOC_WITHOUT_SUBJECT =
            Pattern.compile("/\\*\\*[\\s*]+(Who|What|Where|Which|How|Those|That|It)\\b.*");

    private static final Pattern TEST_NAME = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");

    /** An issue number outside a link's text. A link to another project's issue is allowed. */
    private static final Pattern ISSUE_NUMBER =
            Pattern.compile("(?i)\\bissues? #?\\d++(?![^\\[]*]\\(https://)");

    /** An annotation that turns a test off, or a tag that no tier knows. */
    private static final Pattern OUTSIDE_THE_TIERS =
            Pattern.compile("\\s*@(Disabled\\b|EnabledIf|Tag\\((?!\"(slow|lab|long|seeded)\"))");

    private static final Pattern TEST_METHOD =
            Pattern.compile("(?m)^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");

    /** A key under {@code portolan.dev}, or a prefix of keys. Matches no URL or API version. */
    private static final Pattern KEY =
            Pattern.compile("(?<![\\w./-])[\\w.]*portolan\\.dev/(?!v\\d)[\\w.-]*");

    private static final int MAX_README_LINES = 100;

    /**
     * A log event name with a capital, an underscore, or a dot between words. A placeholder counts
     * as a word. {@code NAME} stands for any name in prose.
     */
    private static final Pattern MISSPELLED_LOG_EVENT =
            Pattern.compile("\\bevent=(?!NAME\\b)[a-z0-9{}-]*([A-Z_]|\\.[\\w{\"])");

    /** The files that Helm and kubectl read from a checkout, which therefore repeat the version. */
    private static final List<String> VERSION_COPIES =
            List.of(
                    "deploy/cluster-dns/patch.yaml",
                    "deploy/helm/portolan/Chart.yaml",
                    "deploy/helm/portolan-agent/Chart.yaml",
                    "deploy/helm/portolan-agent/values.yaml");

    /** A line with the version in one of those files. The group is the text before the version. */
    private static final Pattern VERSION_COPY =
            Pattern.compile("(?m)^(version: |appVersion: | *image: localhost/portolan:).*$");

    /** The files that record past versions, or list the versions of other projects. */
    private static final Pattern VERSION_RECORD =
            Pattern.compile(
                    "CHANGELOG\\.md|benchmarks/results/.*|console/package(-lock)?\\.json"
                            + "|console/src/main/resources/.*");

    /** {@code ./portolan} and the release build skip the tests, but Maven resolves their jars. */
    @Test
    void containsNoBuildMachinePaths() throws Exception {
        assertThat(violatingLines(line -> BUILD_MACHINE_PATH.matcher(line).find())).isEmpty();
    }

    @Test
    void containsNoPackageRegistryHosts() throws Exception {
        assertThat(violatingLines(line -> REGISTRY_HOSTS.stream().anyMatch(line::contains)))
                .isEmpty();
    }

    @Test
    void containsNoIssueNumbers() throws Exception {
        assertThat(violatingLines(ISSUE_NUMBER.asPredicate()::test)).isEmpty();
    }

    /** Each tier runs the classes *Test and *IT that its tags select; see CONTRIBUTING.md. */
    @Test
    void everyTestBelongsToATier() throws Exception {
        assertThat(violatingLines(line -> OUTSIDE_THE_TIERS.matcher(line).lookingAt()))
                .map(line -> line.replaceAll(".*/(\\w+)\\.java:.*", "$1"))
                .as(
                        "scripts/nightly enables TarballIT, and has steps for GatewayIT, SoakIT,"
                                + " UpgradeIT and LabAgreementIT; ResumeTest has a disabled sample")
                .containsExactlyInAnyOrder(
                        "TarballIT",
                        "GatewayIT",
                        "SoakIT",
                        "UpgradeIT",
                        "LabAgreementIT",
                        "ResumeTest");

        List<String> otherNames = new ArrayList<>();
        for (String name : trackedFiles()) {
            if (name.endsWith(".java") && !name.matches(".*(Test|IT|Contract)\\.java")) {
                if (TEST_METHOD.matcher(Files.readString(ROOT.resolve(name))).find()) {
                    otherNames.add(Path.of(name).getFileName().toString());
                }
            }
        }
        assertThat(otherNames).as("a tool, not a test").containsExactly("SolveOptima.java");
    }

    @Test
    void theReadmeIsShort() throws IOException {
        assertThat(Files.readAllLines(ROOT.resolve("README.md")))
                .hasSizeLessThanOrEqualTo(MAX_README_LINES);
    }

    @Test
    void logEventNamesAreLowercaseWordsJoinedByHyphens() throws Exception {
        assertThat(violatingLines(line -> MISSPELLED_LOG_EVENT.matcher(line).find())).isEmpty();
    }

    /** With {@code -Dportolan.update=true}, rewrites the copies first. */
    @Test
    void copiesOfTheVersionAreCurrent() throws IOException {
        for (String name : VERSION_COPIES) {
            Path file = ROOT.resolve(name);
            String current =
                    VERSION_COPY
                            .matcher(Files.readString(file))
                            .replaceAll(line -> line.group(1) + PortolanVersion.CURRENT);
            if (Boolean.getBoolean("portolan.update")) {
                Files.writeString(file, current);
            }
            assertThat(current).as(name).containsPattern(VERSION_COPY);
            assertThat(file)
                    .as("to regenerate %s, run this test with -Dportolan.update=true", name)
                    .hasContent(current);
        }
    }

    @Test
    void onlyTheRootPomSetsTheVersion() throws Exception {
        // Does not match a part of a longer version or of an IP address.
        Pattern version =
                Pattern.compile(
                        "(?<![\\d.])" + Pattern.quote(PortolanVersion.CURRENT) + "(?!\\.?\\d)");

        assertThat(
                        violatingLines(
                                name ->
                                        !VERSION_COPIES.contains(name)
                                                && !VERSION_RECORD.matcher(name).matches(),
                                line -> version.matcher(line).find()))
                .singleElement()
                .asString()
                .matches("pom\\.xml:\\d+: <revision>.*");
    }

    @Test
    void containsNoBuildWrapperOrBuildOutput() throws Exception {
        assertThat(trackedFiles())
                .noneMatch(file -> WRAPPER.matcher(file).matches())
                .noneMatch(file -> file.endsWith(".class") || file.contains("/target/"));
    }

    @Test
    void everyPackageHasJavadocAndIsNullMarked() throws IOException {
        var packages = new TreeSet<Path>();
        for (Path module : modules()) {
            Path sources = module.resolve("src/main/java");
            if (Files.isDirectory(sources)) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.filter(file -> file.toString().endsWith(".java"))
                            .forEach(file -> packages.add(file.getParent()));
                }
            }
        }
        assertThat(packages).isNotEmpty();
        var undocumented = new ArrayList<Path>();
        for (Path directory : packages) {
            Path info = directory.resolve("package-info.java");
            if (!Files.exists(info)
                    || !Files.readString(info).contains("@NullMarked")
                    || !Files.readString(info).startsWith("/**")) {
                undocumented.add(ROOT.relativize(directory));
            }
        }
        assertThat(undocumented)
                .as("packages without a @NullMarked package-info with Javadoc")
                .isEmpty();
    }

    @Test
    void everyJavadocCommentNamesItsSubject() throws Exception {
        var violations = new ArrayList<String>();
        for (String name : trackedFiles()) {
            Path file = ROOT.resolve(name);
            if (name.endsWith(".java") && Files.exists(file)) {
                JAVADOC_WITHOUT_SUBJECT
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(comment -> violations.add(name + ": " + comment.group()));
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void everyModuleHasAReadme() throws IOException {
        assertThat(modules())
                .hasSizeGreaterThan(10)
                .allSatisfy(module -> assertThat(module.resolve("README.md")).isNotEmptyFile());
    }

    @Test
    void everyDecisionRecordHasItsFourParts() throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve("docs/decisions"))) {
            List<Path> records =
                    files.filter(file -> file.getFileName().toString().matches("\\d{4}-.*\\.md"))
                            .toList();
            assertThat(records).isNotEmpty();
            assertThat(records)
                    .extracting(file -> file.getFileName().toString().substring(0, 4))
                    .doesNotHaveDuplicates();
            assertThat(records)
                    .allSatisfy(file ->
                            assertThat(file)
                                    .content()
                                    .contains("## Question")
                                    .contains("## Options")
                                    .contains("## Decision")
                                    .contains("## When to revisit"));
        }
    }

    @Test
    void everyThreatNamesATestThatExists() throws Exception {
        List<String> files = trackedFiles();
        List<String> threats =
                Files.readAllLines(ROOT.resolve("docs/threat-model.md")).stream()
                        .filter(line -> line.startsWith("| ") && !line.startsWith("| threat |"))
                        .toList();

        assertThat(threats).isNotEmpty().allMatch(TEST_NAME.asPredicate());
        for (var test : TEST_NAME.matcher(String.join("\n", threats)).results().toList()) {
            assertThat(files)
                    .as(test.group())
                    .filteredOn(file -> file.endsWith("/" + test.group(1) + ".java"))
                    .anySatisfy(file ->
                            assertThat(ROOT.resolve(file))
                                    .content()
                                    .contains(" " + test.group(2) + "("));
        }
    }

    @Test
    void thePageOfLabelsListsExactlyTheKeysInTheCode() throws Exception {
        Stream<String> code =
                violatingLines(
                        name ->
                                name.matches(
                                        "(?!benchmarks|chaos-tests).*/src/main/.*\\.(java|tsx?)"),
                        line -> !line.strip().matches("(/?\\*|//).*") && KEY.matcher(line).find())
                        .stream();
        Stream<String> firstColumn =
                Files.readAllLines(ROOT.resolve("docs/reference/labels.md")).stream()
                        .filter(line -> line.startsWith("| `"))
                        .map(row -> row.split("\\|", 3)[1].replaceAll("[A-Z]{2,}", ""));
        var prefixesOfSeveralKeys = List.of("portolan.dev/", "portolan.dev/prom");

        assertThat(keysIn(firstColumn))
                .isNotEmpty()
                .hasSameElementsAs(
                        keysIn(code).filter(key -> !prefixesOfSeveralKeys.contains(key)).toList());
    }

    private static Stream<String> keysIn(Stream<String> lines) {
        return lines.flatMap(line -> KEY.matcher(line).results())
                .map(key -> key.group().replaceAll("\\.$", ""));
    }

    private interface LineRule {
        boolean isViolatedBy(String line);
    }

    private static List<String> violatingLines(LineRule rule) throws Exception {
        return violatingLines(name -> true, rule);
    }

    /**
     * Returns {@code file:number: line} for each line that violates the rule, in the tracked text
     * files whose names are selected.
     */
    private static List<String> violatingLines(Predicate<String> selected, LineRule rule)
            throws Exception {
        var violations = new ArrayList<String>();
        for (String name : trackedFiles()) {
            Path file = ROOT.resolve(name);
            if (!selected.test(name) || !Files.isRegularFile(file)) {
                continue;
            }
            byte[] content = Files.readAllBytes(file);
            if (isBinary(content)) {
                continue;
            }
            int lineNumber = 0;
            for (String line : (Iterable<String>) new String(content, UTF_8).lines()::iterator) {
                lineNumber++;
                if (rule.isViolatedBy(line)) {
                    violations.add(name + ":" + lineNumber + ": " + line.strip());
                }
            }
        }
        return violations;
    }

    /** Applies git's heuristic: a file is binary if its first 8000 bytes contain a NUL. */
    private static boolean isBinary(byte[] content) {
        for (int i = 0; i < Math.min(content.length, 8000); i++) {
            if (content[i] == 0) {
                return true;
            }
        }
        return false;
    }

    private static List<String> trackedFiles() throws Exception {
        assumeTrue(Files.exists(ROOT.resolve(".git")), "not a git checkout");
        Process git =
                new ProcessBuilder(
                                ExternalPrograms.require("git").toString(),
                                "-c",
                                "safe.directory=*",
                                "ls-files",
                                "-z")
                        .directory(ROOT.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String names = new String(git.getInputStream().readAllBytes(), UTF_8);
        assertThat(git.waitFor()).as("git ls-files").isZero();
        List<String> files = List.of(names.split("\0"));
        assertThat(files).contains("pom.xml", "LICENSE");
        return files;
    }

    /** Returns the modules that hold code. Those below {@code .mvn} only serve the build. */
    private static List<Path> modules() throws IOException {
        return Pattern.compile("<module>([^.].+)</module>")
                .matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(module -> ROOT.resolve(module.group(1)))
                .toList();
    }

    private static Path findRoot() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.exists(directory.resolve("LICENSE"))) {
            directory = directory.getParent();
        }
        return directory;
    }
}

package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Tests how {@code ./portolan} finds and fetches a JDK, and when it builds. It runs in a minimal
 * checkout, with fake JDKs, a fake Maven and no network.
 */
class LauncherIT {
    @TempDir private Path directory;
    private Shell shell;

    @BeforeEach
    void createJdksAndCheckout() throws Exception {
        shell = new Shell(directory, Map.of("PATH", System.getenv("PATH")));
        shell.run(
                """
                jdk() {
                    mkdir -p "$1/bin"
                    printf '#!/usr/bin/env bash\\necho "java ran with [${!PORTOLAN_*}]"\\n' >"$1/bin/java"
                    chmod +x "$1/bin/java"
                    printf 'IMPLEMENTOR="Test"\\nJAVA_VERSION="%s"\\n' "$2" >"$1/release"
                }
                jdk a/jdk-17 17.0.15
                jdk a/jdk-25 25.0.1
                jdk b/jdk-26 26
                jdk b/jdk-25 25.0.1
                jdk old/jdk-8 1.8.0_392
                jdk old/jdk-21 21.0.2
                jdk 'with space/jdk-25' 25
                jdk mac/jdk-25.jdk/Contents/Home 25.0.1
                mkdir -p odd/{empty,no-java} home checkout/{daemon/target,deploy,scripts}
                echo 'JAVA_VERSION="25"' >odd/no-java/release
                cp "$1"/portolan checkout
                cp "$1"/scripts/{find,fetch}-jdk checkout/scripts
                cp -R "$1"/deploy/jvm checkout/deploy
                touch checkout/daemon/target/portolan.jar
                """,
                Path.of("..").toAbsolutePath());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    takes JAVA_HOME if it is new enough | b/jdk-26 | a          | b/jdk-26
                    ignores an old JAVA_HOME            | a/jdk-17 | a          | a/jdk-25
                    ignores a missing JAVA_HOME         | nowhere  | a          | a/jdk-25
                    takes the newest in a folder        | ''       | b          | b/jdk-26
                    takes the first folder that has one | ''       | old:a:b    | a/jdk-25
                    finds a macOS bundle                | ''       | mac        | mac/jdk-25.jdk/Contents/Home
                    accepts a space in the path         | ''       | with space | with space/jdk-25
                    needs bin/java beside release       | ''       | odd        | none
                    finds none among old ones           | ''       | old        | none
                    """)
    void findsAJdk(String rule, String javaHome, String folders, String found) throws Exception {
        assertThat(
                        shell.run(
                                "JAVA_HOME=$1 PORTOLAN_JDK_FOLDERS=$2 checkout/scripts/find-jdk"
                                        + " 2>/dev/null || echo none",
                                javaHome,
                                folders))
                .as(rule)
                .isEqualTo(found + "\n");
    }

    @Test
    void namesThePackageToInstallAndTheFoldersSearched() throws Exception {
        assertThat(shell.run("! PORTOLAN_JDK_FOLDERS=~/old checkout/scripts/find-jdk"))
                .contains("temurin-25-jdk", directory.resolve("old").toString());
    }

    @ParameterizedTest
    @CsvSource({
        "pom.xml, true",
        "dns/server/pom.xml, true",
        "model/src/main/java/a b/A.java, true",
        "dns/server/src/main/resources/a.yaml, true",
        "model/src/main/java/.A.java.swp, false",
        "model/src/test/java/ATest.java, false",
        "benchmarks/src/main/java/A.java, false",
        "model/target/pom.xml, false",
        "README.md, false"
    })
    void buildsOnlyAfterASourceOfTheDaemonHasChanged(String file, boolean builds) throws Exception {
        String output =
                shell.run(
                        """
                        mkdir -p path "$(dirname "checkout/$1")"
                        ln -s $(type -P bash dirname) path
                        printf '#!/usr/bin/env bash\\necho mvn ran\\n' >path/mvn
                        chmod +x path/mvn
                        touch -t 202001010000 checkout/daemon/target/portolan.built
                        touch "checkout/$1"
                        PATH=~/path JAVA_HOME=~/a/jdk-25 checkout/portolan
                        rm -r path # JUnit warns of each link that it deletes
                        """,
                        file);

        assertThat(output).endsWith("java ran with []\n").doesNotContain("not found");
        assertThat(output.contains("mvn ran")).as(output).isEqualTo(builds);
    }

    @Test
    void doesNotFetchWithoutConsent() throws Exception {
        assertThat(stops("checkout/portolan <<<y"))
                .contains("PORTOLAN_FETCH_JDK=yes")
                .doesNotContain("downloading");
    }

    @ParameterizedTest
    @CsvSource({"a, jdk-25", "mac, jdk-25.jdk"})
    void fetchesWithConsentAndHidesItsVariablesFromTheDaemon(String parent, String jdk)
            throws Exception {
        publish(parent, jdk);

        assertThat(starts("PORTOLAN_FETCH_JDK=yes checkout/portolan"))
                .endsWith("java ran with []\n");
    }

    @Test
    void rejectsAWrongChecksum() throws Exception {
        String checksum = publish("a", "jdk-25");

        assertThat(stops("PORTOLAN_FETCH_JDK=yes PORTOLAN_JDK_SHA256=00 checkout/portolan"))
                .contains(checksum + ", expected 00");
    }

    @Test
    void checksAMirrorAgainstThePinnedChecksum() throws Exception {
        String checksum = publish("a", "jdk-25");

        assertThat(stops("PORTOLAN_FETCH_JDK=yes PORTOLAN_JDK_SHA256= checkout/portolan"))
                .contains(checksum + ", expected ");
    }

    @Test
    void stopsIfTheDownloadFails() throws Exception {
        assertThat(
                        stops(
                                "PORTOLAN_FETCH_JDK=yes PORTOLAN_JDK_URL=file:///missing"
                                        + " checkout/portolan"))
                .contains("the download with curl or wget failed");
    }

    @Test
    void asksOnATerminalAndDefaultsToNo() throws Exception {
        String onTerminal =
                ExternalPrograms.require("script") + " -qec checkout/portolan /dev/null";
        publish("a", "jdk-25");

        assertThat(stops(onTerminal + " <<<''")).contains("[y/N]");
        assertThat(starts(onTerminal + " <<<y")).contains("java ran with []");
    }

    /** Packs the archive that the launcher downloads, and returns its checksum. */
    private String publish(String parent, String jdk) throws Exception {
        ExternalPrograms.require("curl");
        return shell.run(
                        """
                        "$1" -czf jdk.tar.gz -C "$2" "$3"
                        { sha256sum 2>/dev/null || shasum -a 256; } <jdk.tar.gz | cut -d' ' -f1 | tee checksum
                        """,
                        ExternalPrograms.require("tar"),
                        parent,
                        jdk)
                .strip();
    }

    /** Runs a command in a home without a JDK. */
    private String starts(String command) throws Exception {
        return shell.run(
                """
                export PORTOLAN_JDK_URL=file://$HOME/jdk.tar.gz PORTOLAN_JDK_SHA256=$(cat checksum 2>/dev/null)
                export PORTOLAN_BUILD=never PORTOLAN_JDK_FOLDERS=~/home/.jdks HOME=~/home
                """
                        + command);
    }

    /** Runs a command that must fail, and leave no files in the home. */
    private String stops(String command) throws Exception {
        String output = starts("! " + command);
        try (var files = Files.walk(directory.resolve("home"))) {
            assertThat(files.filter(Files::isRegularFile)).isEmpty();
        }
        return output;
    }
}

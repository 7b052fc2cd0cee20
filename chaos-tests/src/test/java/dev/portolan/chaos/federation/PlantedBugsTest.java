package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;

import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Shows that random stories find faults. Each runs in a second copy of the daemon's classes, one of
 * which has a {@link PlantedBug}. {@code -Dportolan.bugs=NAME,NAME} chooses some.
 */
final class PlantedBugsTest {
    private static final int MAX_SEEDS = 500;
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir private Path classes;
    @TempDir private Path volumes;

    @ParameterizedTest
    @EnumSource
    void fitsTheSource(PlantedBug bug) throws IOException {
        assertThat(bug.writeTo(classes)).isNotEmptyFile();
    }

    static Stream<PlantedBug> bugs() {
        return Optional.ofNullable(System.getProperty("portolan.bugs"))
                .map(names -> Splitter.on(',').splitToStream(names).map(PlantedBug::valueOf))
                .orElse(Stream.of(PlantedBug.values()));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void isCaught(PlantedBug bug) throws IOException, ReflectiveOperationException {
        compile(bug.writeTo(classes));

        try (URLClassLoader loader = faultyClasses()) {
            Method faulty =
                    loader.loadClass(PlantedBugsTest.class.getName())
                            .getDeclaredMethod("violationOf", long.class, Path.class);
            faulty.setAccessible(true);
            for (long seed : Seeds.of(MAX_SEEDS, Duration.ZERO)) {
                if (faulty.invoke(null, seed, volumes) instanceof Optional<?> found
                        && found.isPresent()) {
                    assertThat(violationOf(seed, volumes))
                            .as("seed %d without the bug", seed)
                            .isEmpty();
                    System.out.printf("%s is caught by seed %d: %s%n", bug, seed, found.get());
                    return;
                }
            }
        }
        throw new AssertionError(bug + " survives all seeds");
    }

    private static Optional<String> violationOf(long seed, Path directory) {
        return Story.random(seed, directory).violation().map(Violation::getMessage);
    }

    private void compile(Path source) {
        int result =
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "-proc:none",
                                "-parameters",
                                "-cp",
                                CLASS_PATH,
                                "-d",
                                classes.toString(),
                                source.toString());
        assertThat(result).as("the compiler's exit code").isZero();
    }

    /** Returns a loader that shares the libraries, and loads Portolan's classes anew. */
    private URLClassLoader faultyClasses() throws IOException {
        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String entry : Splitter.on(File.pathSeparatorChar).split(CLASS_PATH)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        var libraries =
                new ClassLoader(getClass().getClassLoader()) {
                    @Override
                    protected Class<?> loadClass(String name, boolean resolve)
                            throws ClassNotFoundException {
                        if (name.startsWith("dev.portolan.")) {
                            throw new ClassNotFoundException(name);
                        }
                        return super.loadClass(name, resolve);
                    }
                };
        return new URLClassLoader(urls.toArray(URL[]::new), libraries);
    }
}

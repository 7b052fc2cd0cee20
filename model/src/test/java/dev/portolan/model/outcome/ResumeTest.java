package dev.portolan.model.outcome;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Runs the sample classes below in a launcher of their own. The build does not select them. */
class ResumeTest {
    @TempDir Path directory;

    @Test
    void aResumedRunRepeatsEveryMethodThatDidNotPassAllItsCases() {
        assertThat(run(Mixed.class)).hasSize(5);

        assertThat(run(Mixed.class))
                .containsExactlyInAnyOrder("fails", "isDisabled", "skipsOneCase");
    }

    @Test
    void countsEachCaseAndKeepsTheReasonOfASkipOnOneLine() {
        run(Mixed.class);

        assertThat(outcome(Mixed.class, "skipsOneCase", "int"))
                .extracting(Outcome::passed, Outcome::failed, Outcome::skipped, Outcome::missing)
                .containsExactly(2, 0, 1, "needs two");
    }

    @ParameterizedTest
    @ValueSource(classes = {SkipsBeforeAll.class, FailsAfterAll.class, LacksInput.class})
    void aProblemOfTheClassCountsForItsMethods(Class<?> sample) {
        run(sample);

        assertThat(run(sample)).containsExactly("passes");
    }

    @Test
    void missingInputDoesNotCountForTheNextClass() {
        run(LacksInput.class);
        run(Mixed.class);

        assertThat(outcome(Mixed.class, "passes", "").isComplete()).isTrue();
    }

    /** Returns the names of the methods that the run selected. */
    private List<String> run(Class<?> sample) {
        var files = Optional.of(new OutcomeFiles(directory));
        var launcher =
                LauncherFactory.create(
                        LauncherConfig.builder()
                                .enableTestExecutionListenerAutoRegistration(false)
                                .enablePostDiscoveryFilterAutoRegistration(false)
                                .addPostDiscoveryFilters(new ResumeFilter(files))
                                .build());
        TestPlan plan =
                launcher.discover(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(sample))
                                .build());
        List<String> selected =
                plan.getRoots().stream()
                        .flatMap(engine -> plan.getDescendants(engine).stream())
                        .flatMap(test -> test.getSource().stream())
                        .filter(MethodSource.class::isInstance)
                        .map(source -> ((MethodSource) source).getMethodName())
                        .toList();
        launcher.execute(plan, new OutcomeRecorder(files));
        return selected;
    }

    private Outcome outcome(Class<?> sample, String method, String parameters) {
        return new OutcomeFiles(directory)
                .find(MethodSource.from(sample.getName(), method, parameters))
                .orElseThrow();
    }

    static class Passes {
        @Test
        void passes() {}
    }

    static class Mixed extends Passes {
        @Test
        void fails() {
            fail("a sample");
        }

        @Test
        @Disabled("a sample")
        void isDisabled() {}

        @ParameterizedTest
        @ValueSource(ints = {1, 2, 3})
        void skipsOneCase(int number) {
            assumeTrue(number != 2, "needs\ttwo\n");
        }

        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void passesEveryCase(int number) {}
    }

    static class SkipsBeforeAll extends Passes {
        @BeforeAll
        static void start() {
            abort("needs a server");
        }
    }

    static class FailsAfterAll extends Passes {
        @AfterAll
        static void stop() {
            fail("a sample");
        }
    }

    static class LacksInput extends Passes {
        @BeforeAll
        static void load() {
            OutcomeRecorder.reportMissingInput("needs more cases");
        }
    }
}

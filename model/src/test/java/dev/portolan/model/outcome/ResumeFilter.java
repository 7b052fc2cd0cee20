package dev.portolan.model.outcome;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

import java.util.Optional;

/** With {@code -Dportolan.resume}, leaves out each test method that has passed all its cases. */
public final class ResumeFilter implements PostDiscoveryFilter {
    private final Optional<OutcomeFiles> files;

    public ResumeFilter() {
        this(OutcomeFiles.configured().filter(_ -> Boolean.getBoolean("portolan.resume")));
    }

    ResumeFilter(Optional<OutcomeFiles> files) {
        this.files = files;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        boolean complete =
                test.getSource().orElse(null) instanceof MethodSource method
                        && files.flatMap(recorded -> recorded.find(method))
                                .filter(Outcome::isComplete)
                                .isPresent();
        return FilterResult.includedIf(!complete);
    }
}

package dev.portolan.control.engines;

import org.junit.jupiter.api.Tag;

/** Runs the tests of {@link ThreeNodesIT} on the Atomix engine. */
@Tag("slow")
class ThreeNodesOnAtomixIT extends ThreeNodesIT {
    @Override
    ControlOptions configure(ControlOptions options) {
        return options.withEngine(LogEngine.ATOMIX);
    }
}

package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.Area;
import dev.portolan.benchmarks.Row;

import java.util.ArrayList;
import java.util.List;

/**
 * The suite {@code portolan bench members-real}: propagation and agent benchmarks on the real clusters of the {@link Lab}.
 */
public final class RealMembersArea implements Area {
    @Override
    public String name() {
        return "members-real";
    }

    @Override
    public List<Row> run(boolean quick) throws Exception {
        try (Lab lab = Lab.open()) {
            List<Row> rows = new ArrayList<>(new RealPropagation(lab, quick ? 50 : 500).measure());
            rows.addAll(new RealAgents(lab).measure());
            return rows;
        }
    }
}

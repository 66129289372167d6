package io.matriarch.architecture;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Leaves out the classes that have passed in an earlier attempt. Only {@code .ci/run --resume} keeps such outcomes. */
public final class Resumption implements PostDiscoveryFilter {

    private final Optional<Outcomes> outcomes;
    private final Map<String, Boolean> passed = new HashMap<>();

    public Resumption() {
        this(Outcomes.ofThisRun());
    }

    Resumption(Optional<Outcomes> outcomes) {
        this.outcomes = outcomes;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        boolean hasPassed = outcomes.isPresent()
                && passed.computeIfAbsent(RunReport.className(test.getUniqueId()), outcomes.get()::hasPassed);
        return FilterResult.includedIf(!hasPassed);
    }
}

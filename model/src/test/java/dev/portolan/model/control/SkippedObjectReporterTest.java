package dev.portolan.model.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class SkippedObjectReporterTest {
    @Test
    void aFailureIsReportedOnceWithABoundedMessage() {
        List<String> events = new ArrayList<>();
        List<ResourceKey> logged = new ArrayList<>();
        var reporter =
                new SkippedObjectReporter(
                        (_, _, _, message) -> events.add(message), (key, _) -> logged.add(key));
        var object =
                new StoredObject(
                        ResourceKey.of(ResourceType.REBALANCES, "nightly"),
                        Revision.ZERO,
                        Revision.ZERO,
                        Document.empty());
        var failure = new DocumentException("spec", "x".repeat(100_000));

        reporter.report(object, failure);
        reporter.report(object, failure);

        assertThat(events).singleElement().asString().contains("spec: xxx").hasSize(2_048);
        assertThat(logged).containsExactly(object.key());
    }
}

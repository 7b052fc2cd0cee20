package dev.portolan.api.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.garbage.OwnerState;
import dev.portolan.api.kube.InProcessApiClient;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

class GarbageCollectorTest {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    private final InProcessApiClient api =
            new InProcessApiClient(true, TranslationAdmission.NONE).withDefaultRoles();
    private final GarbageCollector collector =
            new GarbageCollector(
                    api.store(), api.router(), KindRegistry::federation, (_, _, _, _) -> {});

    @Test
    void aForegroundDeletionReachesDescendantsThatTheWatchDeliversLate() {
        api.expect(201, "root", "POST", CONFIG_MAPS, "{'metadata': {'name': 'owner'}}");
        create("child", "owner");
        create("grandchild", "child");
        observe("child");
        api.expect(
                200,
                "root",
                "DELETE",
                CONFIG_MAPS + "/owner",
                "{'propagationPolicy': 'Foreground'}");

        var _ = collector.reconcile(stored("child").key());
        observe("grandchild");
        observe("owner");
        var _ = collector.reconcile(stored("child").key());

        assertThat(OwnerState.of(stored("child").content()))
                .isEqualTo(OwnerState.DELETING_DEPENDENTS);
    }

    @ParameterizedTest
    @CsvSource({"backup-1.unjoined, 200", "backup-1, 404"})
    void aJobThatMayLiveInAMemberKeepsItsDependents(String job, int code) {
        api.expect(
                201,
                "root",
                "POST",
                CONFIG_MAPS,
"""
{'metadata': {'name': 'log', 'ownerReferences': [{'apiVersion': 'batch/v1', 'kind': 'Job', 'name': '%s', 'uid': '1'}]}}
"""
                        .formatted(job));
        observe("log");

        var _ = collector.reconcile(stored("log").key());

        api.expect(code, "root", "GET", CONFIG_MAPS + "/log", "");
    }

    private void create(String name, String owner) {
        api.expect(
                201,
                "root",
                "POST",
                CONFIG_MAPS,
                """
                {'metadata': {'name': '%s', 'ownerReferences': [{'apiVersion': 'v1',
                  'kind': 'ConfigMap', 'name': '%s', 'uid': '%s', 'blockOwnerDeletion': true}]}}
                """
                        .formatted(name, owner, stored(owner).content().uid()));
    }

    private void observe(String name) {
        StoredObject object = stored(name);
        collector.observe(
                new WatchEvent(WatchEvent.Type.ADDED, object.revision(), object, Optional.empty()),
                _ -> {});
    }

    private StoredObject stored(String name) {
        return api.store()
                .get(
                        new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("default"), name),
                        ReadConsistency.LOCAL)
                .orElseThrow();
    }
}

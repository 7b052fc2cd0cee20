package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One namespace in which every command runs twice: directly in beta, and through Portolan, which
 * places it in alpha.
 */
record TwinClusters(TestNamespace namespace) implements AutoCloseable {
    static TwinClusters create(LabFederation federation, String... selectedKinds) {
        var twins = new TwinClusters(TestNamespace.create(federation, "twins"));
        twins.direct().run("create", "namespace", twins.namespace.name());
        twins.namespace.applyPolicy(
                "all", "clusterAffinity: {clusterNames: [alpha]}", selectedKinds);
        return twins;
    }

    LabKubectl direct() {
        return namespace.member("beta");
    }

    LabKubectl member() {
        return namespace.member("alpha");
    }

    void apply(String manifests) {
        direct().apply(manifests);
        namespace.control().apply(manifests);
    }

    /** Runs a kubectl command on both sides, which must both accept it or both refuse it. */
    void run(String command, String input) {
        run(cluster -> cluster.attemptWithInput(input, command.split(" ")));
    }

    /** Runs a program against both sides, which must both accept it or both refuse it. */
    void run(Function<LabKubectl, CommandResult> program) {
        CommandResult expected = attempt(() -> program.apply(direct()));
        CommandResult actual = attempt(() -> program.apply(namespace.control()));
        assertThat(actual.exitCode())
                .as(
                        "%s; Kubernetes: %s; Portolan: %s",
                        actual.command(), expected.err(), actual.err())
                .isEqualTo(expected.exitCode());
    }

    /** A replace can conflict with a change of the status. */
    private static CommandResult attempt(Supplier<CommandResult> program) {
        return Stream.generate(program)
                .limit(5)
                .filter(result -> !result.err().contains("the object has been modified"))
                .findFirst()
                .orElseThrow();
    }

    /** Acts where the pods run, on both sides. */
    void inClusters(Consumer<LabKubectl> action) {
        List.of(direct(), member()).forEach(action);
    }

    /** Waits until an object has the same content in both clusters, or is in neither. */
    void awaitSame(String object) {
        eventually(() ->
                assertThat(content(member(), object))
                        .as(object)
                        .isEqualTo(content(direct(), object)));
    }

    /** Waits until both sides report that all pods of a workload are ready. */
    void awaitReady(String workload) {
        for (LabKubectl cluster : List.of(direct(), namespace.control())) {
            eventually(() -> {
                Document object = cluster.get(workload);
                assertThat(object.text("status", "observedGeneration"))
                        .isEqualTo(object.text("metadata", "generation"));
                assertThat(object.at("status", "readyReplicas").asInt())
                        .isEqualTo(object.at("spec", "replicas").asInt());
            });
        }
    }

    private static JsonNode content(LabKubectl cluster, String object) {
        String json = cluster.run("get", object, "--ignore-not-found", "-o", "json");
        return IntendedDifferences.content(Document.parse(json.isEmpty() ? "{}" : json));
    }

    @Override
    public void close() {
        namespace.delete();
    }
}

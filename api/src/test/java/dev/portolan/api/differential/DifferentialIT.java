package dev.portolan.api.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.ReferenceApiServer;
import dev.portolan.api.TestApiServer;
import dev.portolan.api.body.ProtobufBody;
import dev.portolan.api.schema.BundledYaml;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.fixture.PublishedManifests;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Sends the same requests to Portolan and to a real kube-apiserver, and compares the responses.
 * Every difference must be in {@code intended-differences.yaml}, and each entry of that list in
 * {@code docs/reference/api-differences.md}.
 */
@Tag("slow")
class DifferentialIT {
    @RegisterExtension static final ReferenceApiServer REFERENCE = new ReferenceApiServer();

    private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final int MIN_REQUESTS = 5000;
    private static final double MIN_AGREEMENT = 0.99;

    private record Outcome(Probe probe, List<String> differences) {}

    /** A listed difference: patterns for the label of the request and for each differing line. */
    private record Intended(String name, Pattern request, Pattern difference) {
        boolean explains(Probe probe, String line) {
            return request.matcher(probe.label()).matches() && difference.matcher(line).matches();
        }
    }

    @Test
    void answersAsKubeApiserverDoes() throws IOException {
        List<Outcome> outcomes;
        List<String> protobuf;
        try (TestApiServer server = TestApiServer.ofFederation()) {
            ApiTarget portolan = ApiTarget.of(server);
            ProbePlan plan = plan(portolan);
            plan.writes().forEach(write -> storeInBoth(write, portolan));
            outcomes =
                    plan.dryRuns().stream().distinct().toList().parallelStream()
                            .map(probe -> compare(probe, portolan))
                            .toList();
            protobuf = compareProtobuf(plan, portolan);
        }

        List<Outcome> disagreements =
                outcomes.stream().filter(outcome -> !outcome.differences().isEmpty()).toList();
        double agreement = 1 - (double) disagreements.size() / outcomes.size();
        System.out.printf(
                "differential requests=%d disagreements=%d agreement=%.2f%%%n",
                outcomes.size(), disagreements.size(), 100 * agreement);
        assertThat(unexplained(disagreements).stream().limit(20)).isEmpty();
        assertThat(protobuf.stream().limit(20)).isEmpty();
        assertThat(outcomes.size()).isGreaterThanOrEqualTo(MIN_REQUESTS);
        assertThat(agreement).isGreaterThanOrEqualTo(MIN_AGREEMENT);
    }

    @Test
    void everyIntendedDifferenceIsDocumented() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/api-differences.md"));

        assertThat(
                        intended().stream()
                                .map(Intended::name)
                                .filter(name -> !page.contains("| " + name + " |")))
                .isEmpty();
    }

    private static ProbePlan plan(ApiTarget portolan) throws IOException {
        ObjectNode namespace = JsonNodeFactory.instance.objectNode();
        namespace.putObject("metadata").put("name", ProbePlan.NAMESPACE);
        storeInBoth(
                Probe.json("Namespace store", "POST", "/api/v1/namespaces", namespace), portolan);
        var plan = new ProbePlan();
        for (ObjectNode manifest : Manifests.own()) {
            // The rules for one field of a Service, Secret or Job depend on its type.
            String scope = manifest.path("kind").asText() + manifest.at("/metadata/name").asText();
            plan.add(manifest, collection(builtInKind(manifest).orElseThrow()), scope);
        }
        List<ObjectNode> published = PublishedManifests.all();
        for (ObjectNode manifest : published) {
            builtInKind(manifest)
                    .ifPresent(kind -> {
                        if (kind.kind().equals("CustomResourceDefinition")) {
                            addDefinition(plan, manifest, published, portolan);
                        } else {
                            plan.add(manifest, collection(kind), kind.kind());
                        }
                    });
        }
        return plan;
    }

    /** Installs a definition that has objects among the manifests, and adds those objects. */
    private static void addDefinition(
            ProbePlan plan, ObjectNode definition, List<ObjectNode> manifests, ApiTarget portolan) {

        JsonNode spec = definition.path("spec");
        String group = spec.path("group").asText();
        List<ObjectNode> objects =
                manifests.stream()
                        .filter(object -> object.path("kind").equals(spec.at("/names/kind")))
                        .filter(object ->
                                object.path("apiVersion").asText().startsWith(group + "/"))
                        .toList();
        // Portolan serves the multicluster kinds and KubeFed's itself.
        if (objects.isEmpty()
                || group.equals("multicluster.x-k8s.io")
                || group.endsWith(".kubefed.io")) {
            plan.addUnchanged(definition, CRDS);
            return;
        }
        // The dry runs use a copy in another group, so that they create it.
        ObjectNode copy = definition.deepCopy();
        copy.withObject("/spec").put("group", "copy." + group);
        copy.withObject("/metadata")
                .put("name", spec.at("/names/plural").asText() + ".copy." + group);
        plan.addUnchanged(copy, CRDS);
        storeInBoth(
                Probe.json("CustomResourceDefinition store", "POST", CRDS, definition), portolan);
        for (ObjectNode object : objects) {
            String collection =
                    collection(
                            "/apis/" + object.path("apiVersion").asText(),
                            spec.path("scope").asText().equals("Namespaced"),
                            spec.at("/names/plural").asText());
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            portolan.get(collection).code() == 200
                                    && REFERENCE.target().get(collection).code() == 200);
            plan.add(object, collection, object.path("kind").asText());
        }
    }

    private static Optional<ServedKind> builtInKind(ObjectNode manifest) {
        return KindRegistry.federation()
                .byKind(manifest.path("apiVersion").asText(), manifest.path("kind").asText())
                .filter(kind -> kind.origin() != ServedKind.Origin.CUSTOM);
    }

    private static String collection(ServedKind kind) {
        String prefix = kind.group().isEmpty() ? "/api/" : "/apis/";
        return collection(prefix + kind.apiVersion(), kind.namespaced(), kind.plural());
    }

    private static String collection(String groupVersion, boolean namespaced, String plural) {
        return groupVersion
                + (namespaced ? "/namespaces/" + ProbePlan.NAMESPACE : "")
                + "/"
                + plural;
    }

    /** A reference server that outlives the test still has the objects of the previous run. */
    private static void storeInBoth(Probe write, ApiTarget portolan) {
        ApiTarget.Response expected = write.sendTo(REFERENCE.target());
        ApiTarget.Response actual = write.sendTo(portolan);
        assertThat(actual.code())
                .as("%s: %s, but Kubernetes: %s", write.label(), actual.text(), expected.text())
                .isEqualTo(expected.code() == 409 ? 201 : expected.code());
    }

    private static Outcome compare(Probe probe, ApiTarget portolan) {
        ApiTarget.Response expected = RecordedResponses.send(probe, REFERENCE.target());
        List<String> differences =
                new ArrayList<>(ResponseComparison.differences(expected, probe.sendTo(portolan)));
        if (probe.path().contains("/status?")) {
            // A status is served as it was written, with its zero values.
            differences.removeIf(line -> line.matches("field /(status|metadata/managedFields).*"));
        }
        if (probe.method().equals("POST")
                && expected.code() == 201
                && probe.body().contains("\"name\":\"" + expected.json().name() + "\"")) {
            new ProtobufComparison(REFERENCE.target(), portolan)
                    .create(probe, expected)
                    .forEach(line -> differences.add("JSON against protobuf: " + line));
        }
        return new Outcome(probe, differences);
    }

    /** Writes each stored object back in protobuf, and sends broken and misdirected bodies. */
    private static List<String> compareProtobuf(ProbePlan plan, ApiTarget portolan)
            throws IOException {
        var comparison = new ProtobufComparison(REFERENCE.target(), portolan);
        List<String> differences = new ArrayList<>();
        Set<String> kinds = new HashSet<>();
        for (Probe write : plan.writes()) {
            Document object = Document.parse(write.body());
            comparison
                    .writeBack(write.path() + "/" + object.name())
                    .ifPresent(lines -> {
                        kinds.add(object.kind());
                        lines.forEach(
                                line -> differences.add(object.kind() + " written back: " + line));
                    });
        }
        assertThat(kinds).contains("Deployment", "Job", "Pod", "Service");
        String namespace =
                REFERENCE
                        .target()
                        .send(
                                "GET",
                                "/api/v1/namespaces/" + ProbePlan.NAMESPACE,
                                Map.of("Accept", ProtobufBody.MEDIA_TYPE),
                                "")
                        .text();
        for (String body :
                List.of(
                        "",
                        "k8s",
                        namespace.substring(0, 60),
                        namespace.replace("Namespace", "Namespice"))) {
            differences.addAll(comparison.refuse("/api/v1/namespaces", body));
        }
        differences.addAll(comparison.refuse(collection("/api/v1", true, "configmaps"), namespace));
        differences.forEach(System.out::println);
        return differences;
    }

    /** Prints how many requests each intended difference explains, and returns the others. */
    private static List<String> unexplained(List<Outcome> disagreements) {
        List<Intended> intended = intended();
        Map<String, Set<Probe>> explained = new TreeMap<>();
        List<String> unexplained = new ArrayList<>();
        for (Outcome outcome : disagreements) {
            Probe probe = outcome.probe();
            for (String line : outcome.differences()) {
                intended.stream()
                        .filter(entry -> entry.explains(probe, line))
                        .findFirst()
                        .ifPresentOrElse(
                                entry ->
                                        explained
                                                .computeIfAbsent(entry.name(), _ -> new HashSet<>())
                                                .add(probe),
                                () -> unexplained.add(probe.label() + " => " + line));
            }
        }
        explained.forEach(
                (name, probes) -> System.out.printf("%5d intended: %s%n", probes.size(), name));
        unexplained.forEach(line -> System.out.println("unexplained: " + line));
        return unexplained;
    }

    private static List<Intended> intended() {
        return BundledYaml.load(DifferentialIT.class, "intended-differences.yaml")
                .required("differences")
                .valueStream()
                .map(entry ->
                        new Intended(
                                entry.required("name").asText(),
                                Pattern.compile(entry.required("request").asText()),
                                Pattern.compile(entry.required("difference").asText())))
                .toList();
    }
}

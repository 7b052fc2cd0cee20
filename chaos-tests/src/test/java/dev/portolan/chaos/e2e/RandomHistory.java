package dev.portolan.chaos.e2e;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A random sequence of everyday acts on one object, played on {@link TwinClusters}. */
final class RandomHistory {
    private static final int STEPS = 10;

    private final RandomManifests choices;
    private final Supplier<Document> versions;
    private final Document sample;
    private final String object;
    private final Path chart;
    private final boolean usesHelm;
    private final StringBuilder log = new StringBuilder();

    /**
     * @param versions returns another manifest of the same object at each call
     * @param chart a directory for this history's Helm chart
     */
    RandomHistory(RandomManifests choices, Supplier<Document> versions, Path chart) {
        this.choices = choices;
        this.versions = versions;
        this.sample = versions.get();
        this.object = sample.kind() + "/" + sample.name();
        this.chart = chart;
        this.usesHelm = choices.random().nextInt(4) == 0;
    }

    /** Throws an error that lists the acts so far if the two sides disagree. */
    void play(LabFederation federation) {
        try (var twins = TwinClusters.create(federation, sample.apiVersion() + " " + object);
                var observer = new TwinObserver(twins, sample.kind(), sample.name())) {
            twins.apply(RandomManifests.DEPENDENCIES);
            for (int step = 0; step < STEPS; step++) {
                String act =
                        observer.exists()
                                ? nextAct()
                                : usesHelm ? "helm upgrade --install" : "apply -f -";
                observer.compareAfter(() -> perform(act, twins));
            }
            observer.compareAtTheEnd();
        } catch (AssertionError | IOException | RuntimeException e) {
            throw new AssertionError(log + e.getMessage(), e);
        }
    }

    private String nextAct() {
        int group = choices.random().nextInt(8);
        if (group < 3 && sample.has("spec", "template")) {
            return choices.pick(
                    "scale %s --replicas=" + choices.random().nextInt(3),
                    "set env %s B=b",
                    "set resources %s --requests=cpu=1m",
                    // kubectl refuses a second restart within one second.
                    log.indexOf("rollout restart") < 0 ? "rollout restart %s" : "rollout undo %s",
                    "rollout undo %s",
                    "clusters delete pods --all");
        }
        if (group == 3 || group == 4) {
            return choices.pick(
                    "edit %s",
                    "patch %s --type=merge -p"
                            + " {\"metadata\":{\"annotations\":{\"note\":\"patched\"}}}",
                    "patch %s --type=json -p"
                            + " [{\"op\":\"remove\",\"path\":\"/metadata/labels/extra\"}]",
                    "label %s --overwrite extra=labelled",
                    "member label %s --overwrite stage=drifted");
        }
        return usesHelm
                ? choices.pick(
                        "helm upgrade",
                        "helm upgrade",
                        "helm rollback",
                        "helm rollback",
                        "helm uninstall")
                : choices.pick(
                        "apply -f -",
                        "apply -f -",
                        "apply --server-side --force-conflicts -f -",
                        "replace -f -",
                        "replace --force -f -",
                        "delete %s --cascade="
                                + choices.pick("background", "foreground", "orphan"));
    }

    private void perform(String act, TwinClusters twins) {
        String command = act.formatted(object);
        String manifest =
                command.endsWith("-f -") || command.startsWith("helm upgrade")
                        ? nextManifest()
                        : "";
        log.append("$ ").append(command).append('\n').append(manifest);
        String[] words = command.split(" ");
        String[] arguments = Arrays.copyOfRange(words, 1, words.length);
        switch (words[0]) {
            case "clusters" -> twins.inClusters(cluster -> cluster.run(arguments));
            case "member" -> twins.member().run(arguments);
            case "edit" -> twins.run(this::edit);
            case "helm" -> twins.run(cluster -> helm(twins, cluster, arguments, manifest));
            default -> twins.run(command, manifest);
        }
    }

    private String nextManifest() {
        return versions.get()
                        .edit(root ->
                                root.withObject("/metadata/labels")
                                        .put("stage", choices.pick("test", "live"))
                                        .put(choices.pick("extra", "other"), "applied"))
                        .node()
                + "\n";
    }

    private CommandResult edit(LabKubectl cluster) {
        String editor =
                "KUBE_EDITOR="
                        + ExternalPrograms.require("sed")
                        + " -i 's/ stage: .*/ stage: edited/'";
        return new LabKubectl(
                        Stream.concat(Stream.of("env", editor), cluster.prefix().stream()).toList())
                .attempt("edit", object);
    }

    private CommandResult helm(
            TwinClusters twins, LabKubectl cluster, String[] arguments, String manifest) {
        List<String> command =
                twins.namespace()
                        .federation()
                        .inLabNetwork(
                                ExternalPrograms.require("helm").toString(),
                                "--namespace=" + twins.namespace().name());
        cluster.prefix().stream()
                .filter(word -> word.startsWith("--kubeconfig="))
                .forEach(command::add);
        command.addAll(List.of(arguments));
        command.add("release");
        if (!manifest.isEmpty()) {
            writeChart(manifest);
            command.add(chart.toString());
        }
        return CommandResult.run(command, "");
    }

    private void writeChart(String manifest) {
        try {
            Files.writeString(
                    Files.createDirectories(chart.resolve("templates")).resolve("object.yaml"),
                    manifest);
            Files.writeString(
                    chart.resolve("Chart.yaml"), "{apiVersion: v2, name: web, version: 1.0.0}");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

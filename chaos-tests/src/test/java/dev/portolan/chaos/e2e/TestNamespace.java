package dev.portolan.chaos.e2e;

import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A namespace of one test class, in the federation and in every member. */
record TestNamespace(LabFederation federation, String name) {
    /** Policy rule: the same number of replicas in every member. */
    static final String EVENLY = "replicas: {mode: Divide, division: Even}";

    /** Policy rules: alpha if it is usable, or else beta. */
    static final String ALPHA_THEN_BETA =
            """
            replicas: {mode: Divide}, clusterGroups: [\
            {name: first, clusterAffinity: {clusterNames: [alpha]}}, \
            {name: second, clusterAffinity: {clusterNames: [beta]}}]\
            """;

    private static final String POD =
            """
            metadata: {labels: {app: $1}}, spec: {terminationGracePeriodSeconds: 0, containers: \
            [{name: main, image: "busybox:1", command: [sleep, "9999"]}]}\
            """;

    /** Creates a namespace with a fresh name, since an earlier run's may still be terminating. */
    static TestNamespace create(LabFederation federation, String prefix) {
        String name = prefix + "-" + UUID.randomUUID().toString().substring(0, 6);
        federation.control().run("create", "namespace", name);
        return new TestNamespace(federation, name);
    }

    /** Replaces each {@code PODS(app)} with a selector and the template of a sleeping pod. */
    static String withPods(String manifests) {
        return manifests.replaceAll(
                "PODS\\((\\w+)\\)", "selector: {matchLabels: {app: $1}}, template: {" + POD + "}");
    }

    /** Returns policy rules with a toleration of lost members added. */
    static String withFailover(String rules, int afterSeconds) {
        return "%s, failover: {unreachableAfter: %ds}".formatted(rules, afterSeconds);
    }

    LabKubectl control() {
        return federation.control().in(name);
    }

    LabKubectl member(String member) {
        return federation.member(member).in(name);
    }

    /** Applies a {@link #policyManifest}. */
    void applyPolicy(String policy, String rules, String... kinds) {
        control().apply(policyManifest(policy, rules, kinds));
    }

    /**
     * Returns a PlacementPolicy between YAML document separators.
     *
     * @param rules the fields of its spec beside the selectors, in YAML flow style
     * @param kinds each as {@code apps/v1 Deployment}, or {@code apps/v1 Deployment/web} for one
     *     object
     */
    static String policyManifest(String policy, String rules, String... kinds) {
        String selectors =
                Stream.of(kinds)
                        .map(kind -> kind.split(" ", 2))
                        .map(parts ->
                                "{apiVersion: %s, kind: %s}"
                                        .formatted(parts[0], parts[1].replace("/", ", name: ")))
                        .collect(Collectors.joining(", "));
        return """
        ---
        apiVersion: portolan.dev/v1alpha1
        kind: PlacementPolicy
        metadata: {name: %s}
        spec: {resourceSelectors: [%s], %s}
        ---
        """
                .formatted(policy, selectors, rules);
    }

    /** Returns an OverridePolicy with one rule. The kinds are as for {@link #policyManifest}. */
    static String overrideManifest(String policy, String rule, String... kinds) {
        return policyManifest(policy, "overrides: [" + rule + "]", kinds)
                .replace("kind: PlacementPolicy", "kind: OverridePolicy");
    }

    /** Creates a CronJob that runs a shell command every minute. */
    void createCronJob(String cronJob, String command) {
        control()
                .run(
                        "create",
                        "cronjob",
                        cronJob,
                        "--image=busybox:1",
                        "--schedule=* * * * *",
                        "--",
                        "sh",
                        "-c",
                        command);
    }

    /** Returns the messages of the federation's events about an object. */
    List<String> events(String object, String reason) {
        return control().get("events").items("items").stream()
                .filter(event ->
                        event.at("/involvedObject/name").asText().equals(object)
                                && event.path("reason").asText().equals(reason))
                .map(event -> event.path("message").asText())
                .toList();
    }

    /** Returns the non-empty lines that a kubectl command prints in all members. */
    List<String> inMembers(String... arguments) {
        return LabFederation.MEMBERS.stream()
                .flatMap(member -> member(member).run(arguments).lines())
                .toList();
    }

    void delete() {
        control().run("delete", "namespace", name);
        inMembers("delete", "namespace", name, "--wait=false", "--ignore-not-found");
    }
}

package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.ExportedObjects;
import dev.portolan.compat.migrate.Migration;
import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The translation of Karmada's Clusters into MemberClusters and their credentials. */
final class Clusters {
    private Clusters() {}

    /** Adds the members, and returns the Secrets that their credentials replace. */
    static Set<SourceField> translate(KarmadaInput input, Migration migration) {
        Set<SourceField> replaced = new HashSet<>();
        for (SourceField cluster : input.karmadaObjects("Cluster")) {
            SourceField spec = cluster.get("spec");
            String join = "`portolan join " + cluster.object().name() + "`";
            if (spec.get("syncMode").text().equals("Pull")) {
                cluster.lost(
                        "a member in pull mode needs Portolan's agent; run "
                                + join
                                + " in pull mode, and then copy the labels and taints");
                continue;
            }
            Optional<SourceField> secret = findSecret(spec.get("secretRef"), input);
            if (secret.isPresent()) {
                SourceField found = secret.get();
                replaced.add(found);
                found.unneeded(
                        "becomes Secret "
                                + Namespace.SYSTEM
                                + "/"
                                + secretName(cluster)
                                + "; its token is that of Karmada's ServiceAccount, so run "
                                + join
                                + " before you remove Karmada");
                migration.add(credentials(cluster, found.object()), cluster);
            } else {
                spec.get("secretRef")
                        .lost(
                                "names no Secret of the input; the member is not Ready"
                                        + " until you run "
                                        + join);
            }
            migration.add(member(cluster), cluster);
        }
        return replaced;
    }

    private static Optional<SourceField> findSecret(SourceField reference, KarmadaInput input) {
        String name = reference.get("name").text();
        Namespace namespace = Namespace.of(reference.get("namespace").text());
        return input.templates().stream()
                .filter(template ->
                        template.object().kind().equals("Secret")
                                && template.object().name().equals(name)
                                && template.object().namespace().equals(namespace))
                .findAny();
    }

    private static String secretName(SourceField cluster) {
        return "member-" + cluster.object().name();
    }

    private static Document credentials(SourceField cluster, Document source) {
        ObjectNode secret =
                ObjectSkeleton.of("v1", "Secret", Namespace.SYSTEM, secretName(cluster));
        for (String field : List.of("data", "stringData")) {
            source.optionalText(field, "token")
                    .ifPresent(token -> secret.withObjectProperty(field).put("token", token));
            source.optionalText(field, "caBundle")
                    .ifPresent(pem -> secret.withObjectProperty(field).put("ca.crt", pem));
        }
        return Document.wrap(secret);
    }

    private static Document member(SourceField cluster) {
        SourceField source = cluster.get("spec");
        ObjectNode member =
                ExportedObjects.counterpart(
                        cluster, KarmadaMigration.PORTOLAN_VERSION, MemberCluster.KIND);
        ObjectNode spec = member.putObject("spec");
        if (source.get("apiEndpoint").isSet()) {
            spec.put("endpoint", source.get("apiEndpoint").text());
        }
        spec.putObject("credentialsRef")
                .put("namespace", Namespace.SYSTEM.name())
                .put("name", secretName(cluster));
        source.copyTo(spec, "provider", "region", "zones");
        String zone = source.get("zone").text();
        if (!zone.isEmpty() && !spec.has("zones")) {
            spec.putArray("zones").add(zone);
        }
        source.get("taints").items().forEach(taint -> addTaint(taint, spec));
        source.get("id").skip(); // Portolan reads the same UID from the member
        source.get("resourceModels")
                .unneeded("is left out, because Portolan reads the capacity of each node");
        source.get("impersonatorSecretRef")
                .unneeded("is left out, because Portolan does not impersonate users in members");
        if (source.get("insecureSkipTLSVerification").isTrue()) {
            source.get("insecureSkipTLSVerification")
                    .lost("Portolan always verifies the member's certificate");
        }
        for (String name : List.of("proxyURL", "proxyHeader")) {
            source.get(name)
                    .lostIfSet("join a member that you cannot reach directly in pull" + " mode");
        }
        return Document.wrap(member);
    }

    private static void addTaint(SourceField taint, ObjectNode spec) {
        taint.get("timeAdded").skip();
        if (PlacementRules.HEALTH_TAINTS.contains(taint.get("key").text())) {
            taint.unneeded("is left out, because Portolan probes the member itself");
        } else if (Taint.effectNamed(taint.get("effect").text()).isEmpty()) {
            taint.lost("the effect must be NoSchedule or NoExecute");
        } else {
            taint.copyTo(spec.withArrayProperty("taints").addObject(), "key", "value", "effect");
        }
    }
}

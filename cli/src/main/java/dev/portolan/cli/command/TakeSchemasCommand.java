package dev.portolan.cli.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.NewerSchemas;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.NewerField;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/** {@code portolan take-schemas NAME}: lets templates use the fields of a newer member. */
@Command(
        name = "take-schemas",
        description =
                "Lets templates use the fields that a member's newer Kubernetes adds to the"
                        + " built-in kinds.")
public final class TakeSchemasCommand implements Runnable {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;
    @Mixin private MemberAccessOptions access;

    @Parameters(paramLabel = "NAME", description = "The member.")
    private ClusterName name;

    @Override
    public void run() {
        try (var control = server.connect()) {
            var registry = new MemberRegistry(control);
            MemberCluster member = registry.require(name);
            try (ClusterClient cluster = access.open(registry, member)) {
                take(cluster.connection().api(), control);
            }
        }
    }

    private void take(MemberApi member, ControlClient control) {
        String gitVersion = member.get("version").body().text("gitVersion");
        String version =
                "1."
                        + NewerField.minorOf(gitVersion)
                                .orElseThrow(() ->
                                        new ClientException(
                                                name
                                                        + " reports the unknown version \""
                                                        + gitVersion
                                                        + "\""));
        ObjectNode additions;
        try {
            additions = NewerSchemas.additions(path -> read(member, path));
        } catch (IllegalArgumentException e) {
            throw new ClientException("cannot use the schemas of " + name + ": " + e.getMessage());
        }
        List<String> fields =
                additions
                        .propertyStream()
                        .flatMap(definition ->
                                definition
                                        .getValue()
                                        .propertyStream()
                                        .map(field -> definition.getKey() + "." + field.getKey()))
                        .toList();
        if (!fields.isEmpty()) {
            ObjectNode entry = ObjectSkeleton.of("v1", "ConfigMap", NewerSchemas.KEY);
            entry.putObject("data").put(version, additions.toString());
            change.begin("run the command again");
            var _ =
                    ControlClient.require(
                            control.upsert(
                                    "PATCH",
                                    ControlClient.path(
                                            ResourceType.CONFIG_MAPS, "v1", Namespace.SYSTEM, ""),
                                    Document.wrap(entry),
                                    ""),
                            "store the schemas");
        }
        output.print(
                Map.of("version", version, "fields", fields),
                fields.isEmpty()
                        ? "Portolan knows all fields of " + name + "."
                        : "Templates can now use these fields, in members with Kubernetes "
                                + version
                                + " or newer:\n  "
                                + String.join("\n  ", fields));
    }

    private Document read(MemberApi member, String path) {
        MemberApi.Response response = member.get("openapi/v3/" + path);
        if (response.code() != 200 && response.code() != 404) {
            throw new ClientException(
                    name + " answers /openapi/v3/" + path + " with " + response.code());
        }
        return response.body();
    }
}

package dev.portolan.model.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * The accesses that a group's primary needs. They are a Secret in the member's {@code
 * portolan-system}, because a pod could mount one in the application's namespace.
 *
 * @param target the access for the group's own backups
 * @param source the access for the backup that is being restored
 */
public record BackupCredentials(Optional<BucketAccess> target, Optional<BucketAccess> source) {
    /** The label of these Secrets. */
    public static final Map<String, String> LABELS =
            Map.of("portolan.dev/backup-credentials", "true");

    private static final String FIELD = "credentials.json";

    public static ResourceKey secretKey(GroupName group) {
        return new ResourceKey(
                ResourceType.SECRETS,
                Namespace.SYSTEM,
                "backup-" + group.namespace() + "." + VolumeGroup.objectName(group));
    }

    /**
     * Decodes the Secret.
     *
     * @throws dev.portolan.model.resource.DocumentException if its content is invalid
     */
    public static BackupCredentials read(Document secret) {
        byte[] json = Base64.getDecoder().decode(secret.text("data", FIELD));
        return Document.parse(new String(json, UTF_8)).read(BackupCredentials.class);
    }

    public Document toSecret(GroupName group) {
        ObjectNode secret = ObjectSkeleton.of("v1", "Secret", secretKey(group));
        secret.withObject("/metadata").set("labels", Json.tree(LABELS));
        secret.putObject("data").put(FIELD, Base64.getEncoder().encodeToString(json()));
        return Document.wrap(secret);
    }

    /** Returns a digest that may be public, because it covers the keys. */
    public String digest() {
        return Hashing.sha256().hashBytes(json()).toString();
    }

    private byte[] json() {
        return Json.tree(this).toString().getBytes(UTF_8);
    }
}

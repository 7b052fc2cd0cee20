package dev.portolan.model.policy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.nio.charset.StandardCharsets;

/**
 * A stored copy of a placement policy, named {@code NAME#DIGEST}. The Placement of an object that
 * no policy selects any more names such a copy, so every loop still finds its rules and their
 * author. The state machine writes the copy, and the scheduler deletes it. The API does not serve
 * it, so no user can forge one.
 */
public final class FormerPolicy {
    public static final ResourceType TYPE =
            new ResourceType(ResourceType.PORTOLAN_GROUP, "formerpolicies");

    /** Sorts before all characters of a name, so a copy keeps the precedence of its policy. */
    private static final String SEPARATOR = "#";

    /** Enough that nobody can craft a policy whose copy replaces another. */
    private static final int DIGEST_DIGITS = 32;

    private FormerPolicy() {}

    /** Returns the copy of a policy. Equal versions get the same name. */
    public static Document of(Document policy) {
        ObjectNode root = Json.object(policy.apiVersion(), policy.kind());
        root.set("spec", policy.at("spec"));
        if (policy.has("status", PolicyAuthor.FIELD)) {
            root.putObject("status")
                    .set(PolicyAuthor.FIELD, policy.at("status", PolicyAuthor.FIELD));
        }
        String digest =
                Hashing.sha256().hashString(root.toString(), StandardCharsets.UTF_8).toString();
        root.putObject("metadata")
                .put("namespace", policy.namespace().name())
                .put("name", policy.name() + SEPARATOR + digest.substring(0, DIGEST_DIGITS));
        return Document.wrap(root).pack();
    }

    public static boolean isName(String name) {
        return name.contains(SEPARATOR);
    }

    /** Returns the key of the policy that was copied. A policy's own key stays as it is. */
    public static ResourceKey originOf(ResourceKey key) {
        return PlacementPolicy.key(key.namespace(), key.name().split(SEPARATOR, 2)[0]);
    }
}

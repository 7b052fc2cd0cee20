package dev.portolan.members.connect;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.ExternalSecretSource;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Completes the members' Secrets that name a path in Vault. The values stay in this node's memory,
 * and the last ones remain in use while Vault fails or holds malformed ones. Thread-safe for
 * different members.
 */
public final class ExternalCredentials {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalCredentials.class);
    private static final String PATH_KEY = "vault-path";

    /**
     * The last values from a path, and the failure of the latest read since; empty after a success.
     */
    private record LastRead(String path, Map<String, String> values, String failure) {}

    private final ExternalSecretSource source;
    private final EventSink events;
    private final Map<ResourceKey, LastRead> lastReads = new ConcurrentHashMap<>();

    public ExternalCredentials(ExternalSecretSource source, EventSink events) {
        this.source = source;
        this.events = events;
    }

    /** Returns true if Vault holds the credentials of a member's Secret. */
    public static boolean isReference(Document secret) {
        return new SecretData(secret).has(PATH_KEY);
    }

    /**
     * Returns a reference with Vault's values in place of the path. Blocks.
     *
     * @throws IOException if the reference is not allowed, or its path has never been read
     */
    Document resolve(StoredObject member, Document reference) throws IOException {
        // Otherwise anyone who may register a member could have another's token sent to them.
        if (!reference.namespace().equals(Namespace.SYSTEM)
                || member.content().text("spec", "mode").equals(ConnectionMode.Pull.name())) {
            throw new IOException(
                    "the key "
                            + PATH_KEY
                            + " needs mode: Push, and a Secret in "
                            + Namespace.SYSTEM);
        }
        return complete(reference, read(member, reference));
    }

    private static Document complete(Document reference, Map<String, String> values) {
        return new SecretData(reference)
                .with(values)
                .edit(root -> root.withObject("/data").remove(PATH_KEY));
    }

    void forget(ClusterName member) {
        lastReads.remove(MemberCluster.key(member));
    }

    private Map<String, String> read(StoredObject member, Document reference) throws IOException {
        String path = new SecretData(reference).value(PATH_KEY).orElse("").strip();
        try {
            Map<String, String> values = new TreeMap<>(source.read(path));
            if (MemberAccess.parse(
                            MemberCluster.read(member.content()).spec(),
                            complete(reference, values))
                    instanceof MemberAccess.Unusable unusable) {
                throw new IOException(
                        "with the values of " + path + " in Vault, " + unusable.message());
            }
            lastReads.put(member.key(), new LastRead(path, values, ""));
            return values;
        } catch (IOException e) {
            LastRead last = lastReads.get(member.key());
            if (last == null || !last.path().equals(path)) {
                throw e;
            }
            String failure = e.getMessage() + "; the last credentials stay in use";
            if (!failure.equals(last.failure())) {
                LOG.warn(
                        "event=credentials-not-refreshed member={} reason=\"{}\"",
                        member.key().name(),
                        failure);
                events.record(
                        member, EventSink.Severity.Warning, "CredentialsNotRefreshed", failure);
                lastReads.put(member.key(), new LastRead(path, last.values(), failure));
            }
            return last.values();
        }
    }
}

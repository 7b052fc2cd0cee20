package dev.portolan.daemon.command;

import com.google.common.collect.Maps;

import dev.portolan.cli.client.ClientException;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.encryption.SecretCipher;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The revocations in a newer backup, which the restore of an older one must not undo. The result
 * depends on the two backups alone, because the nodes of the Atomix engine each compute it.
 */
record LaterRevocations(Backup newer, SecretCipher cipher) {
    /**
     * Returns a backup with these revocations in addition to its own.
     *
     * @throws ClientException if it is the newer of the two
     */
    Backup addTo(Backup backup) {
        FederationState state = backup.state();
        if (state.revision().isAfter(newer.state().revision())) {
            throw new ClientException(
                    "the backup in --revocations-from is older than the one to restore: it has"
                            + " revision "
                            + newer.state().revision()
                            + ", and needs at least "
                            + state.revision());
        }
        state = merge(state, RevocationList.KEY, endedAgentKeys(state));
        state = merge(state, RevocationList.VOLUME_AGENTS_KEY, Map.of());
        state = withLaterCertificates(state);
        BackupMetadata metadata = backup.metadata();
        return Backup.complete(metadata.cluster(), metadata.takenAt(), metadata.index(), state);
    }

    /** Returns entries for the keys that a later join or unjoin has ended without an entry. */
    private Map<String, String> endedAgentKeys(FederationState state) {
        Map<String, String> entries = new TreeMap<>();
        Maps.difference(agentKeys(state), agentKeys(newer.state()))
                .entriesOnlyOnLeft()
                .forEach((key, secret) -> {
                    var agent =
                            RevocationList.Subject.key(
                                    Base64.getDecoder().decode(key),
                                    "the former agent in the Secret " + secret);
                    var revocation =
                            new RevocationList.Revocation(
                                    newer.metadata().takenAt(), agent.description());
                    entries.put(agent.id(), revocation.format());
                });
        return entries;
    }

    /**
     * Takes the members' authorities and certificates from the newer backup. A gateway's Secret
     * that has since been deleted goes too, because that is how its keys are revoked.
     */
    private FederationState withLaterCertificates(FederationState state) {
        FederationState next = state;
        for (StoredObject secret : state.list(ResourceType.SECRETS, Namespace.SYSTEM)) {
            ResourceKey key = secret.key();
            Predicate<MemberAuthority> owns =
                    authority -> key.equals(authority.key()) || authority.memberOf(key).isPresent();
            Optional<Write> write =
                    newer.state().get(key).map(later -> Write.replace(secret, later.content()));
            if (owns.test(MemberAuthority.GATEWAYS)) {
                next = apply(next, write.orElseGet(() -> Write.delete(key, secret.revision())));
            } else if (owns.test(MemberAuthority.VOLUMES) && write.isPresent()) {
                next = apply(next, write.get());
            }
        }
        return next;
    }

    private static FederationState apply(FederationState state, Write write) {
        return state.apply(new StoreCommand.Transact(List.of(write))).next();
    }

    /** Returns the public keys of the registered agents, with the names of their Secrets. */
    private Map<String, String> agentKeys(FederationState state) {
        List<StoredObject> secrets = state.list(ResourceType.SECRETS, Namespace.SYSTEM);
        cipher.requireReadable(secrets);
        Map<String, String> keys = new TreeMap<>();
        for (StoredObject secret : secrets) {
            new SecretData(cipher.decrypt(secret).content())
                    .value(JoinToken.AGENT_KEY)
                    .ifPresent(key -> keys.put(key, secret.key().name()));
        }
        return keys;
    }

    private FederationState merge(
            FederationState state, ResourceKey list, Map<String, String> extra) {
        Map<String, String> entries = new TreeMap<>(extra);
        Optional<Document> later = newer.state().get(list).map(StoredObject::content);
        later.ifPresent(configMap -> entries.putAll(configMap.textMap("data")));
        if (entries.isEmpty()) {
            return state;
        }
        Optional<StoredObject> stored = state.get(list);
        Document merged =
                stored.map(StoredObject::content)
                        .or(() -> later)
                        .orElseGet(() -> Document.wrap(ObjectSkeleton.of("v1", "ConfigMap", list)))
                        .edit(root -> entries.forEach(root.withObject("/data")::put));
        return apply(state, Write.createOrUpdate(list, merged, stored));
    }
}

package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.Permissions;
import dev.portolan.api.access.WriteAuthorizer;
import dev.portolan.api.admission.Admission;
import dev.portolan.api.kube.protocol.Answer;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.api.kube.table.Form;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoredObject;

import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The entry point for all resource verbs except watch. It checks RBAC and dispatches to the verb's handler.
 * 
 * <p>Thread-safe. Calls block.
 */
public final class ObjectVerbs {
    private final Permissions permissions;
    private final Reads reads;
    private final Creates creates;
    private final Updates updates;
    private final Patches patches;
    private final Deletes deletes;
    private final Scales scales;

    /**
 * Creates the handlers.
 * @param collectsGarbage true if a garbage collector processes the finalizers of foreground and orphan deletion
 */
    public ObjectVerbs(
            ResourceStore store,
            List<Admission> admissions,
            boolean collectsGarbage,
            InstantSource clock,
            RandomGenerator random) {
        this.permissions = Permissions.in(store);
        StoreAccess access = new StoreAccess(store);
        NamespaceContents contents = new NamespaceContents(store, access, clock);
        Admission.Others others =
                (type, namespace) ->
                        store.list(type, namespace, ReadLevel.LOCAL).items().stream()
                                .map(StoredObject::content)
                                .toList();
        var authorizer = new WriteAuthorizer(permissions, others);
        ObjectChecks checks = new ObjectChecks(admissions, others, authorizer);
        this.reads = new Reads(store, clock);
        this.creates = new Creates(access, checks, new NamespaceGate(access), clock, random);
        this.updates = new Updates(access, contents, checks, clock);
        this.scales = new Scales(access, updates);
        this.patches =
                new Patches(
                        updates,
                        scales,
                        new Applies(access, permissions, checks, creates, updates, clock));
        this.deletes = new Deletes(access, contents, reads, authorizer, collectsGarbage, clock);
    }

    /**
 * Authorizes and executes a request.
 * @throws ApiException if the request is rejected
 * @throws dev.portolan.model.resource.StoreException if the store fails
 */
    public Answer handle(Target target) {
        permissions.require(target.request().caller(), target.attempt());
        requirePart(target);
        // Reject an unsupported Accept header before the write, not after it.
        var _ = Form.of(target.request());
        return target.name().isEmpty() ? onCollection(target) : onObject(target);
    }

    /**
 * Returns a new object as it would be stored, except for managedFields, without storing it.
 * @param object the manifest, which this method takes ownership of
 * @throws ApiException if the object would be rejected
 */
    public Document rehearse(Target target, ObjectNode object) {
        permissions.require(target.request().caller(), target.attempt("create"));
        return creates.rehearse(target, object);
    }

    private Answer onCollection(Target target) {
        return switch (target.request().method()) {
            case "GET" -> reads.list(target);
            case "POST" -> creates.create(target);
            case "DELETE" -> deletes.deleteCollection(target);
            default -> throw Failures.methodNotAllowed();
        };
    }

    private Answer.Whole onObject(Target target) {
        boolean isScale = target.subresource().equals("scale");
        return switch (target.request().method()) {
            case "GET" -> isScale ? scales.get(target) : reads.get(target);
            case "PUT" -> isScale ? scales.replace(target) : updates.replace(target);
            case "PATCH" -> patches.patch(target);
            case "DELETE" -> {
                if (!target.subresource().isEmpty()) {
                    throw Failures.methodNotAllowed();
                }
                yield deletes.delete(target);
            }
            default -> throw Failures.methodNotAllowed();
        };
    }

    private static void requirePart(Target target) {
        boolean known =
                switch (target.subresource()) {
                    case "" -> true;
                    case "status" -> target.kind().hasStatus();
                    case "scale" -> target.kind().scale().isPresent();
                    default -> false;
                };
        if (!known) {
            throw Failures.noSuchPath();
        }
    }
}

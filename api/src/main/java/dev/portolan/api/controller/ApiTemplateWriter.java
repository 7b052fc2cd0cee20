package dev.portolan.api.controller;

import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.control.TemplateWriter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.Optional;
import java.util.function.Supplier;

/** The {@link TemplateWriter} of a control node, which calls its API in process. */
public record ApiTemplateWriter(ApiHttpHandler.Router api, Supplier<KindRegistry> kinds)
        implements TemplateWriter {
    private static final UserIdentity CALLER =
            UserIdentity.administrator("system:portolan:take-over");

    @Override
    public Optional<String> write(ResourceKey key, Document template) {
        Optional<ServedKind> kind =
                kinds.get()
                        .byKind(template.apiVersion(), template.kind())
                        .filter(found -> found.type().equals(key.type()));
        if (kind.isEmpty()) {
            return Optional.of("is of an unknown kind; apply its CustomResourceDefinition first");
        }
        String path = kind.get().pathOf(key);
        boolean isNew = template.uid().isEmpty();
        var request =
                ApiRequest.json(
                        isNew ? "POST" : "PUT",
                        isNew ? path.substring(0, path.lastIndexOf('/')) : path,
                        template.node(),
                        FIELD_MANAGER,
                        CALLER);
        // An older CustomResourceDefinition would silently drop the newer fields.
        var response =
                (ApiResponse.Buffered)
                        api.handle(
                                request.withParameter("fieldValidation", "Strict"),
                                Optional.empty());
        return response.code() < 300
                ? Optional.empty()
                : Optional.of(Document.parse(response.body()).text("message"));
    }
}

package dev.portolan.chaos.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.InProcessApi;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.kube.KubernetesApi;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.compat.kubefed.sync.KubeFedAdmission;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * Jazzer's entry point, which runs the real request handling over an in-memory store. Every input
 * starts from the same objects, so that it can be replayed alone. Not thread-safe.
 */
public final class ApiFuzzTarget {
    private static final int MAX_REQUESTS = 3;
    private static final ApiFuzzTarget INSTANCE = new ApiFuzzTarget();

    private final InMemoryStore store = new InMemoryStore(16);
    private final List<FuzzedKind> targets = new ArrayList<>();
    private final KubernetesApi api;

    /**
     * A kind under test, the object that requests are derived from, and the stored objects to
     * restore after each input.
     */
    private record FuzzedKind(ServedKind kind, ObjectNode sample, List<StoredObject> baseline) {}

    private ApiFuzzTarget() {
        api =
                InProcessApi.over(
                        store, Instant.parse("2026-05-01T12:00:00Z"), true, KubeFedAdmission::new);
    }

    /** Stores the samples. Call once, before the first input. */
    public static void fuzzerInitialize() throws IOException {
        try (InputStream file =
                Objects.requireNonNull(ApiFuzzTarget.class.getResourceAsStream("samples.yaml"))) {
            ObjectNode samples = RequestBodyParser.parseYamlObject(file.readAllBytes());
            KindRegistry.federation()
                    .kinds()
                    .forEach(kind -> INSTANCE.add(kind, samples.path(kind.kind())));
        }
    }

    /** Runs one input, and throws {@link AssertionError} for a finding. */
    public static void fuzzerTestOneInput(byte[] input) {
        INSTANCE.run(new FuzzChoices(input));
    }

    private void add(ServedKind kind, JsonNode providedSample) {
        var sample =
                (ObjectNode)
                        (providedSample.isObject()
                                ? providedSample
                                : new ObjectMutator(new FuzzChoices(new byte[0]))
                                        .generate(kind.schema()));
        sample.putObject("metadata").put("name", "a");
        ApiResponse created =
                api.handle(
                        RequestGenerator.wellFormed(
                                kind, "POST", RequestGenerator.JSON, ResponseJson.toBytes(sample)));
        if (providedSample.isObject()
                && created instanceof ApiResponse.Buffered buffered
                && buffered.code() != 201) {
            throw new IllegalStateException(
                    "the API rejected a sample: "
                            + new String(buffered.body(), StandardCharsets.UTF_8));
        }
        // Kinds with a sample are chosen four times as often.
        targets.addAll(
                Collections.nCopies(
                        providedSample.isObject() ? 4 : 1,
                        new FuzzedKind(kind, sample, listStored(kind))));
    }

    private void run(FuzzChoices choices) {
        FuzzedKind target = choices.pick(targets);
        var requests = new RequestGenerator(choices, target.kind(), target.sample());
        Revision start = store.revision();
        try {
            int sent = 0;
            do {
                check(target.kind(), requests.next());
            } while (++sent < MAX_REQUESTS && choices.oneIn(3));
        } finally {
            if (!store.revision().equals(start)) {
                restore(target);
            }
        }
    }

    /**
     * Sends a request and checks three rules: the status is never 5xx; a rejected request, a read
     * or a dry run does not change the store; and the kind can still be listed after a change.
     */
    private void check(ServedKind kind, ApiRequest request) {
        Revision before = store.revision();
        int code = send(request);
        if (code >= 500) {
            throw finding("status " + code, request);
        }
        if (store.revision().equals(before)) {
            return;
        }
        if (code >= 400
                || request.method().equals("GET")
                || request.parameter("dryRun").isPresent()) {
            throw finding("an unexpected store change with status " + code, request);
        }
        if (send(RequestGenerator.wellFormed(kind, "GET", RequestGenerator.TABLE, new byte[0]))
                != 200) {
            throw finding("a failed list request", request);
        }
    }

    private int send(ApiRequest request) {
        ApiResponse response = api.handle(request);
        if (response instanceof ApiResponse.Chunked list) {
            list.chunks().forEachRemaining(_ -> {});
        }
        return response instanceof ApiResponse.Buffered buffered ? buffered.code() : 200;
    }

    private void restore(FuzzedKind target) {
        listStored(target.kind())
                .forEach(object -> store.write(Write.delete(object.key(), object.revision())));
        target.baseline()
                .forEach(object -> store.write(Write.create(object.key(), object.content())));
    }

    private List<StoredObject> listStored(ServedKind kind) {
        return store.listLocal(kind.type(), Namespace.NONE);
    }

    private static AssertionError finding(String problem, ApiRequest request) {
        return new AssertionError(
                MessageText.abbreviateMiddle(
                        "%s after %s %s %s (%s) %s"
                                .formatted(
                                        problem,
                                        request.method(),
                                        request.path(),
                                        request.query(),
                                        request.contentType(),
                                        new String(request.body(), StandardCharsets.UTF_8)),
                        1000));
    }
}

package dev.portolan.chaos.e2e;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/**
 * The operator that {@link OperatorIT} runs in the members. Like many real ones, it holds a
 * finalizer, copies an object's labels and annotations to its Deployment, and serves a conversion
 * webhook whose certificate it injects into its definition.
 */
public final class PoolOperator
        implements Reconciler<PoolOperator.Pool>, Cleaner<PoolOperator.Pool> {

    /** The storage version. In v2, {@code spec.size} is {@code spec.workers}. */
    @Group("operator.example.com")
    @Version("v1")
    public static final class Pool extends CustomResource<Spec, Status> implements Namespaced {}

    public record Spec(int size) {}

    public record Status(int readyReplicas, long observedGeneration) {}

    public static void main(String[] arguments) throws IOException {
        KubernetesClient client = new KubernetesClientBuilder().build();
        String bundle =
                Base64.getEncoder().encodeToString(Files.readAllBytes(Path.of("/operator/ca.crt")));
        client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName("pools.operator.example.com")
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"spec\": {\"conversion\": {\"webhook\": {\"clientConfig\": {\"caBundle\": \"%s\"}}}}}"
                                .formatted(bundle));
        var operator = new Operator(settings -> settings.withKubernetesClient(client));
        operator.register(
                new PoolOperator(), settings -> settings.settingNamespace(client.getNamespace()));
        operator.start();
        var identity =
                new PemKeyCertOptions()
                        .setCertPath("/operator/tls.crt")
                        .setKeyPath("/operator/tls.key");
        Vertx.vertx()
                .createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(identity))
                .requestHandler(request ->
                        request.bodyHandler(body ->
                                request.response()
                                        .putHeader("Content-Type", "application/json")
                                        .end(convert(body.toJsonObject()).encode())))
                .listen(8443)
                .await();
    }

    private static JsonObject convert(JsonObject review) {
        var request = (JsonObject) review.remove("request");
        String version = request.getString("desiredAPIVersion");
        boolean toV1 = version.endsWith("/v1");
        for (Object item : request.getJsonArray("objects")) {
            JsonObject spec =
                    ((JsonObject) item)
                            .put("apiVersion", version)
                            .getJsonObject("spec", JsonObject.of());
            Object count = spec.remove(toV1 ? "workers" : "size");
            if (count != null) {
                spec.put(toV1 ? "size" : "workers", count);
            }
        }
        return review.put(
                "response",
                JsonObject.of("uid", request.getString("uid"))
                        .put("result", JsonObject.of("status", "Success"))
                        .put("convertedObjects", request.getJsonArray("objects")));
    }

    @Override
    public List<EventSource<?, Pool>> prepareEventSources(EventSourceContext<Pool> context) {
        return List.of(
                new InformerEventSource<>(
                        InformerEventSourceConfiguration.from(Deployment.class, Pool.class)
                                .withNamespacesInheritedFromController()
                                .build(),
                        context));
    }

    @Override
    public UpdateControl<Pool> reconcile(Pool pool, Context<Pool> context) {
        KubernetesClient client = context.getClient();
        var metadata = pool.getMetadata();
        Deployment wanted =
                client.getKubernetesSerialization()
                        .unmarshal(
                                deployment(metadata.getName(), pool.getSpec().size()),
                                Deployment.class);
        wanted.getMetadata().setNamespace(metadata.getNamespace());
        wanted.getMetadata().setLabels(metadata.getLabels());
        wanted.getMetadata().setAnnotations(metadata.getAnnotations());
        // The SDK's dependent resources do the same, and so leave out "controller: true".
        wanted.addOwnerReference(pool);
        Integer ready =
                client.resource(wanted)
                        .forceConflicts()
                        .serverSideApply()
                        .getStatus()
                        .getReadyReplicas();
        var update = new Pool();
        update.getMetadata().setNamespace(metadata.getNamespace());
        update.getMetadata().setName(metadata.getName());
        update.setStatus(new Status(ready == null ? 0 : ready, metadata.getGeneration()));
        return UpdateControl.patchStatus(update);
    }

    @Override
    public DeleteControl cleanup(Pool pool, Context<Pool> context) {
        return DeleteControl.defaultDelete();
    }

    private static String deployment(String name, int replicas) {
        return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s}
        spec:
          replicas: %2$d
          selector: {matchLabels: {pool: %1$s}}
          template:
            metadata: {labels: {pool: %1$s}}
            spec:
              terminationGracePeriodSeconds: 0
              containers:
                - {name: main, image: "busybox:1", command: [sleep, "9999"], resources: {requests: {cpu: 10m}}}
        """
                .formatted(name, replicas);
    }
}

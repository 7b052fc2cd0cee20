package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;

import dev.portolan.api.outbound.OutboundHttp;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.MemberConversionWebhooks;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Delivers ConversionReviews to the webhook of a definition. Thread-safe; calls block.
 *
 * <p>A webhook sees and rewrites the objects of all tenants and members. So a Service is called
 * only in the members in which it is placed, or which the definition names, and never because a
 * member claims to have it.
 */
final class ConversionClient {
    private static final String MEMBERS_ANNOTATION = "portolan.dev/conversion-members";

    /** The timeout of kube-apiserver. No further member is tried after it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ResourceStore store;
    private final MemberConversionWebhooks members;

    /**
     * The members whose last call failed. They are tried last, because a lost one costs a timeout.
     */
    private final Set<ClusterName> failing = ConcurrentHashMap.newKeySet();

    /** The reader of a webhook's answer, which throws if the answer is of no use. */
    @FunctionalInterface
    interface AnswerReader {
        List<Document> read(Document answer) throws IOException;
    }

    ConversionClient(ResourceStore store, MemberConversionWebhooks members) {
        this.store = store;
        this.members = members;
    }

    /**
     * Returns the objects of the first usable answer. A member with an older operator may give
     * none.
     *
     * @throws IOException with a message for the user if there is none
     */
    List<Document> send(Document definition, Document review, AnswerReader reader)
            throws IOException, InterruptedException {
        JsonNode config = definition.at("spec", "conversion", "webhook", "clientConfig");
        if (config.hasNonNull("url")) {
            return reader.read(
                    sendToUrl(
                            config.path("url").asText(),
                            config.path("caBundle").asText(""),
                            review));
        }
        var service =
                new ResourceKey(
                        ResourceType.SERVICES,
                        Namespace.of(config.at("/service/namespace").asText()),
                        config.at("/service/name").asText());
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        var failures = new StringJoiner("; ");
        for (ClusterName member : candidates(definition, service)) {
            try {
                Document answer =
                        members.review(
                                member, ResourceType.parse(definition.name()), service, review);
                List<Document> converted = reader.read(answer);
                failing.remove(member);
                return converted;
            } catch (IOException e) {
                failing.add(member);
                failures.add(member + ": " + e.getMessage());
            } catch (MemberException e) {
                failing.add(member);
                failures.add(e.getMessage());
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                break;
            }
        }
        throw new IOException(
                failures.length() > 0
                        ? failures.toString()
                        : "no Ready member is known to run the Service %s/%s; place it with a policy, or list the members that run it in the annotation %s of the CustomResourceDefinition"
                                .formatted(
                                        service.namespace(), service.name(), MEMBERS_ANNOTATION));
    }

    private static Document sendToUrl(String url, String caBundle, Document review)
            throws IOException, InterruptedException {
        var exchange = OutboundHttp.postReview(url, caBundle, TIMEOUT, review.toBytes());
        try {
            HttpResponse<byte[]> response = exchange.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (response.statusCode() / 100 != 2) {
                throw new IOException(url + " responded with the status " + response.statusCode());
            }
            if (Json.mapper().readTree(response.body()) instanceof ObjectNode answer) {
                return Document.wrap(answer);
            }
            throw new IOException(url + " responded with no JSON object");
        } catch (ExecutionException e) {
            throw new IOException("Post \"" + url + "\": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(url + " did not respond within " + TIMEOUT.toSeconds() + " s", e);
        } finally {
            exchange.cancel(true);
        }
    }

    private List<ClusterName> candidates(Document definition, ResourceKey service) {
        String named = definition.text("metadata", "annotations", MEMBERS_ANNOTATION);
        Stream<ClusterName> trusted =
                named.isEmpty()
                        ? Placement.membersGiven(
                                service,
                                store.localContents(ResourceType.PLACEMENTS, service.namespace()))
                        : Splitter.on(',')
                                .trimResults()
                                .splitToStream(named)
                                .flatMap(name -> ClusterName.tryParse(name).stream());
        Set<ClusterName> last = Set.copyOf(failing);
        return trusted.distinct()
                .filter(this::isReady)
                .sorted(Comparator.comparing(last::contains))
                .toList();
    }

    private boolean isReady(ClusterName member) {
        return store.getLocal(MemberCluster.key(member))
                .map(stored -> ObjectFields.conditionStatus(stored.content(), MemberCluster.READY))
                .equals(Optional.of("True"));
    }
}

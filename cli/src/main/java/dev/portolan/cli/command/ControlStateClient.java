package dev.portolan.cli.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ConditionPoller;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Edits the {@link ControlState}, and waits for the leader's answer. */
record ControlStateClient(ControlClient control) {
    private static final String COLLECTION =
            ControlClient.path(ControlState.KEY.type(), Namespace.NONE, "");
    private static final String PATH = COLLECTION + "/" + ControlState.KEY.name();
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    ControlState read() {
        return control.find(PATH).map(ControlState::read).orElse(ControlState.INITIAL);
    }

    /** Returns the state, or that of a running control cluster if the user may not know it. */
    ControlState readIfAllowed() {
        ControlClient.Answer answer = control.send("GET", PATH, "", "");
        return answer.status() == 403 || answer.status() == 404
                ? ControlState.INITIAL
                : ControlState.read(ControlClient.require(answer, "GET " + PATH).body());
    }

    void request(Map<String, Object> spec) {
        ObjectNode object =
                ObjectSkeleton.of(
                        ResourceType.PORTOLAN_GROUP + "/v1alpha1",
                        ControlState.KIND,
                        ControlState.KEY);
        object.set("spec", Json.tree(spec));
        ControlClient.require(
                control.upsert("PATCH", COLLECTION, Document.wrap(object), ""),
                "edit " + ControlState.KEY);
    }

    ControlState await(Predicate<ControlState> isAnswer) throws InterruptedException {
        return new ConditionPoller(Duration.ofMillis(250))
                .await(TIMEOUT, () -> Optional.of(read()).filter(isAnswer))
                .orElseThrow(() ->
                        new ClientException(
                                "the leader has not answered; see `kubectl get controlstate"
                                        + " federation -o yaml`"));
    }
}

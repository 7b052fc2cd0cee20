package dev.portolan.chaos.control.process;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.ControlUpgrade;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Exposes a control node to test clients over TCP. A request is one line of space-separated words,
 * and so is its response, except that {@code dump} sends many lines and a final {@code end}. Values
 * contain no spaces. Requests on one connection are handled in order.
 *
 * <pre>
 * read KEY                     found REVISION VALUE | none
 * create KEY VALUE             written REVISION | exists
 * put KEY VALUE                written REVISION | missing
 * swap KEY VALUE REVISION      written REVISION | conflict | missing
 * dump                         KEY REVISION VALUE (one line per key)
 * term                         TERM (0 unless the node is the leader)
 * status                       REVISION CHECKSUM
 * ready MILLIS                 ready
 * compact                      begun (starts a snapshot and log compaction)
 * nodes                        NAME:ROLE ... | unknown
 * add NAME HOST PORT           done NAME | refused REASON MESSAGE
 * remove NAME                  done NAME | refused REASON MESSAGE
 * transfer NAME                done NAME | refused REASON MESSAGE
 * level                        LEVEL (the active feature level)
 * version NAME                 VERSION | unknown
 * finish                       done LEVEL | refused MESSAGE (finishes an upgrade)
 * </pre>
 *
 * Any request may also return {@code failed REASON}, with a reason of {@link StoreException}.
 */
final class LineProtocolServer implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LineProtocolServer.class);
    private static final ResourceType TYPE = new ResourceType("chaos.portolan.dev", "registers");

    private final ControlNode node;
    private final MembershipRequests membership;
    private final ServerSocket listener;

    LineProtocolServer(ControlNode node, ServerSocket listener) {
        this.node = node;
        this.membership = new MembershipRequests(node.cluster());
        this.listener = listener;
    }

    @Override
    public void run() {
        while (true) {
            try {
                Socket socket = listener.accept();
                Thread.ofVirtual().start(() -> serve(socket));
            } catch (IOException e) {
                LOG.error("event=accept-failed", e);
                return;
            }
        }
    }

    private void serve(Socket socket) {
        try (socket;
                BufferedReader in =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.UTF_8));
                PrintWriter out =
                        new PrintWriter(socket.getOutputStream(), false, StandardCharsets.UTF_8)) {
            socket.setTcpNoDelay(true);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                out.println(handle(line.split(" ")));
                out.flush();
            }
        } catch (IOException e) {
            LOG.debug("event=client-disconnected", e);
        }
    }

    private String handle(String[] words) {
        try {
            return switch (words[0]) {
                case "read" -> read(words[1]);
                case "create" -> write(Write.create(key(words[1]), value(words[2])));
                case "put" ->
                        write(new Write.Update(key(words[1]), value(words[2]), Optional.empty()));
                case "swap" ->
                        write(
                                Write.update(
                                        key(words[1]), value(words[2]), Revision.parse(words[3])));
                case "dump" -> dump();
                case "term" ->
                        node.leadership().leaderTerm().map(Term::value).orElse(0L).toString();
                case "status" -> status();
                case "ready" -> {
                    node.awaitReady(Duration.ofMillis(Long.parseLong(words[1])));
                    yield "ready";
                }
                case "compact" -> {
                    node.compact();
                    yield "begun";
                }
                case "nodes" -> membership.nodes();
                case "add" -> membership.add(words[1], words[2], words[3]);
                case "remove" -> membership.remove(words[1]);
                case "transfer" -> membership.transfer(words[1]);
                case "level" -> Integer.toString(node.upgrade().activeLevel());
                case "version" ->
                        node.upgrade()
                                .buildOf(new NodeName(words[1]))
                                .map(ControlUpgrade.Build::version)
                                .orElse("unknown");
                case "finish" ->
                        switch (node.upgrade().finish()) {
                            case ControlUpgrade.Finished finished -> "done " + finished.level();
                            case ControlUpgrade.Refused refused -> "refused " + refused.message();
                        };
                default -> throw new IllegalArgumentException("unknown request: " + words[0]);
            };
        } catch (StoreException e) {
            LOG.debug("event=request-failed request={}", words[0], e);
            return "failed " + e.reason();
        }
    }

    private String read(String name) {
        return node.store()
                .get(key(name), ReadConsistency.LINEARIZABLE)
                .map(object -> "found " + object.revision() + " " + object.content().text("value"))
                .orElse("none");
    }

    private String write(Write write) {
        return switch (node.store().write(write)) {
            case WriteOutcome.Written written -> "written " + written.revision();
            case WriteOutcome.AlreadyExists exists -> "exists";
            case WriteOutcome.NotFound missing -> "missing";
            case WriteOutcome.Conflict conflict -> "conflict";
        };
    }

    private String dump() {
        StringBuilder lines = new StringBuilder();
        for (StoredObject object : node.store().listLocal(TYPE, Namespace.NONE)) {
            lines.append(object.key().name())
                    .append(' ')
                    .append(object.revision())
                    .append(' ')
                    .append(object.content().text("value"))
                    .append('\n');
        }
        return lines.append("end").toString();
    }

    private String status() {
        var state = node.state();
        CRC32C checksum = new CRC32C();
        SnapshotCodec.write(
                state, new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
        return state.revision() + " " + Long.toHexString(checksum.getValue());
    }

    private static ResourceKey key(String name) {
        return ResourceKey.of(TYPE, name);
    }

    private static Document value(String text) {
        return Document.empty().edit(root -> root.put("value", text));
    }
}

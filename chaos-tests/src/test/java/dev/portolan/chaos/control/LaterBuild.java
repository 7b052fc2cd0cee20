package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;

import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.store.RollingUpgrade;
import dev.portolan.control.store.state.FeatureLevel;
import dev.portolan.members.summary.SummaryFormat;
import dev.portolan.model.version.PortolanVersion;
import dev.portolan.model.version.VersionRange;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import javax.tools.ToolProvider;

/**
 * A next version of Portolan that exists only in tests: patched copies of some sources, compiled to
 * an overlay for the class path. It has the next feature level, at which each node proposes a new
 * command that creates the Register {@code stamp-NODE}. It also speaks the next versions of the
 * Raft, mover and witness protocols, which have longer handshakes, and of the agent's summary.
 */
public final class LaterBuild {
    public static final int LEVEL = FeatureLevel.NEWEST.value() + 1;

    /** The log line for a connection in a new version, up to the protocol's name. */
    public static final String NEW_PROTOCOL = "event=new-protocol name=";

    private final Path directory;
    private final List<String> sources = new ArrayList<>();

    private LaterBuild(Path directory) {
        this.directory = directory;
    }

    /** Returns a version of the next minor release, which no real build has. */
    public static String versionAfter(String version) {
        List<String> parts = Splitter.on('.').splitToList(version);
        return "%s.%d.999".formatted(parts.getFirst(), Integer.parseInt(parts.get(1)) + 1);
    }

    /** Writes the overlay into a directory. */
    public static void compile(Path directory, String version) throws IOException {
        var build = new LaterBuild(directory);
        build.addCommand();
        build.addProtocolVersions();
        Path file = directory.resolve(folderOf(PortolanVersion.class)).resolve("version.txt");
        Files.createDirectories(file.getParent());
        Files.writeString(file, version);

        List<String> arguments = new ArrayList<>(build.sources);
        arguments.addAll(
                List.of(
                        "-proc:none",
                        "-d",
                        directory.toString(),
                        "-cp",
                        System.getProperty("java.class.path")));
        var errors = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    private void addCommand() throws IOException {
        Path state = sourcesOf("control/store", FeatureLevel.class);
        patch(
                state.resolve("FeatureLevel.java"),
                "NEWEST = .*;",
                "NEWEST = new FeatureLevel(" + LEVEL + ");");
        patch(
                state.resolve("StoreCommand.java"),
                "interface StoreCommand \\{",
                "$0 record Stamp(Write write) implements StoreCommand {}");
        patch(
                state.resolve("CommandCodec.java"),
                "case StoreCommand.OpenSession",
                "case StoreCommand.Stamp s -> { out.writeTag(99); encodeWrite(out, s.write()); }"
                        + " $0",
                "case OPEN_SESSION",
                "case 99 -> new StoreCommand.Stamp(decodeWrite(in)); $0");
        patch(
                state.resolve("FederationState.java"),
                "case StoreCommand.OpenSession",
                "case StoreCommand.Stamp s -> apply(new StoreCommand.Transact(List.of(s.write())));"
                        + " $0");
        patch(
                sourcesOf("control/store", RollingUpgrade.class).resolve("RollingUpgrade.java"),
                "package .*;",
                "$0 import dev.portolan.model.object.*; import dev.portolan.model.resource.*;",
                "void report\\(\\) \\{",
                """
                $0
                var type = new ResourceType("chaos.portolan.dev", "registers");
                var key = ResourceKey.of(type, "stamp-" + own.node());
                if (state.get().level().includes(own.level()) && state.get().get(key).isEmpty()) {
                    var root = ObjectSkeleton.of("chaos.portolan.dev/v1", "Register", key);
                    var value = Document.wrap(root.put("value", "new"));
                    proposer.accept(new StoreCommand.Stamp(Write.create(key, value)));
                }
                """);
    }

    private void addProtocolVersions() throws IOException {
        patch(
                sourcesOf("model", VersionRange.class).resolve("VersionRange.java"),
                "return (negotiate\\(protocol, read\\(in\\)\\));",
                """
                    return confirm(protocol, $1, in, out);
                }
                public int confirm(String protocol, int version, InputStream in, OutputStream out)
                        throws IOException {
                    if (version == newest) {
                        out.write(0xff);
                        out.flush();
                        if (in.read() != 0xff) {
                            throw new IOException("the peer does not speak the new version");
                        }
                        System.out.println("%s" + protocol);
                    }
                    return version;
                """
                        .formatted(NEW_PROTOCOL));
        String range = "(VERSIONS = new VersionRange\\(\\d+, \\d+)\\);";
        String wider = "$1 + 1);";
        patch(
                sourcesOf("control/raft", PeerTransport.class).resolve("PeerHandshake.java"),
                range,
                wider,
                "return (versions.negotiate.*);",
                "return versions.confirm(\"Raft\", $1, socket.getInputStream(),"
                        + " socket.getOutputStream());");
        Path replication = Path.of("../replication/src/main/java/dev/portolan/replication");
        patch(replication.resolve("mover/FrameChannel.java"), range, wider);
        patch(replication.resolve("lease/WitnessProtocol.java"), range, wider);
        patch(
                sourcesOf("members", SummaryFormat.class).resolve("SummaryFormat.java"),
                range,
                wider);
    }

    /** Copies a source file with changes, which are pairs of a pattern and its replacement. */
    private void patch(Path file, String... changes) throws IOException {
        String source = Files.readString(file);
        for (int i = 0; i < changes.length; i += 2) {
            assertThat(source).containsPattern(changes[i]);
            source = Pattern.compile(changes[i]).matcher(source).replaceAll(changes[i + 1]);
        }
        sources.add(Files.writeString(directory.resolve(file.getFileName()), source).toString());
    }

    private static Path sourcesOf(String module, Class<?> neighbour) {
        return Path.of("..", module, "src/main/java", folderOf(neighbour));
    }

    private static String folderOf(Class<?> type) {
        return type.getPackageName().replace('.', '/');
    }
}

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import java.util.spi.ToolProvider;

/**
 * Runs javac for all modules of one Maven build, and ends with that build. Maven may run on an
 * older JDK, so it cannot compile in its own process, and a new JVM for each compilation costs
 * three times the CPU time.
 *
 * <p>A request is the token, and then javac's arguments, one on each line, up to an empty line. The
 * response is a line with the exit code, and then javac's output. Only the owner of the build can
 * read the token.
 */
final class CompileServer {
    /** Ends the server of a Maven that outlives its builds, as in an IDE. */
    private static final int IDLE_MILLIS = 10 * 60 * 1000;

    private final String token = UUID.randomUUID().toString();

    /** Takes the file in which the clients expect the port and the token. */
    void main(String[] arguments) throws IOException {
        try (var server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            Path address = Path.of(arguments[0]);
            Path draft =
                    Files.createTempFile(Files.createDirectories(address.getParent()), "javac", "");
            Files.writeString(draft, server.getLocalPort() + " " + token + "\n");
            Files.move(draft, address, StandardCopyOption.ATOMIC_MOVE).toFile().deleteOnExit();
            ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(0));
            server.setSoTimeout(IDLE_MILLIS);
            while (true) {
                Socket client = server.accept();
                Thread.ofPlatform().start(() -> serve(client));
            }
        } catch (SocketTimeoutException _) {
            // Later compilations start a JVM of their own.
        }
    }

    private void serve(Socket client) {
        try (client) {
            var request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            if (token.equals(request.readLine())) {
                String[] arguments =
                        request.lines().takeWhile(line -> !line.isEmpty()).toArray(String[]::new);
                var output = new StringWriter();
                var writer = new PrintWriter(output);
                int status =
                        ToolProvider.findFirst("javac")
                                .orElseThrow()
                                .run(writer, writer, arguments);
                client.getOutputStream().write((status + "\n" + output).getBytes(UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

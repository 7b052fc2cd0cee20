package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ConsoleRelay;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

/** {@code portolan console}: opens the web console with the credentials of a kubeconfig. */
@Command(
        name = "console",
        description =
                "Opens the read-only web console in a browser, with your kubeconfig's permissions."
                        + " Runs until you press Ctrl-C.")
public final class ConsoleCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ControlAccessOptions server;

    @Option(
            names = "--console-port",
            paramLabel = "PORT",
            description = "The port of the control node's console (default: ${DEFAULT-VALUE}).")
    private int consolePort = 8445;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The local port for the browser, on 127.0.0.1 (default: any free port).")
    private int localPort;

    @Option(names = "--no-browser", description = "Only prints the link.")
    private boolean noBrowser;

    @Override
    public Integer call() throws IOException, InterruptedException {
        requirePort("--console-port", consolePort);
        requirePort("--port", localPort);
        PrintWriter out = spec.commandLine().getOut();
        try (var relay =
                ConsoleRelay.start(
                        server.kubeconfig(), consolePort, localPort, InstantSource.system())) {
            String link = relay.newLink();
            out.println(link);
            out.flush();
            spec.commandLine()
                    .getErr()
                    .println(ConsoleRelay.linkHint() + " Ctrl-C ends the session.");
            if (!noBrowser) {
                openBrowser(link);
            }
            var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            while (in.readLine() != null) {
                out.println(relay.newLink());
                out.flush();
            }
            new CountDownLatch(1).await();
            return 0;
        }
    }

    private static void requirePort(String option, int port) {
        if (port < 0 || port > 65_535) {
            throw new ClientException(option + " must be from 0 to 65535, not " + port);
        }
    }

    private void openBrowser(String link) {
        String opener = System.getProperty("os.name").startsWith("Mac") ? "open" : "xdg-open";
        try {
            new ProcessBuilder(opener, writeRedirect(link).toString())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            spec.commandLine()
                    .getErr()
                    .println("note: " + opener + " did not start; open the link yourself");
        }
    }

    /**
     * Writes a page that leads to the link. Every local user can read a command line, but only the
     * owner can read a temporary file.
     */
    private static Path writeRedirect(String link) throws IOException {
        Path page = Files.createTempFile("portolan-console-", ".html");
        page.toFile().deleteOnExit();
        return Files.writeString(
                page,
                "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url=" + link + "\">\n");
    }
}

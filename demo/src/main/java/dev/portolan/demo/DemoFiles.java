package dev.portolan.demo;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The layout of the demo's temporary directory. Closing it deletes the directory recursively. */
record DemoFiles(Path root) implements AutoCloseable {
    static DemoFiles create() {
        try {
            return new DemoFiles(Files.createTempDirectory("portolan-demo-"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory", e);
        }
    }

    Path kubeconfig() {
        return root.resolve("kubeconfig");
    }

    Path members() {
        return root.resolve("members");
    }

    Path agents() {
        return root.resolve("agents");
    }

    Path node(int index) {
        return root.resolve("node-" + (index + 1));
    }

    /** Returns the Corefile of the control node with this zero-based index. */
    Path corefile(int index) {
        return root.resolve("Corefile-" + (index + 1));
    }

    Path etcd() {
        return root.resolve("etcd");
    }

    Path pki() {
        return root.resolve("pki");
    }

    Path log() {
        return root.resolve("portolan.log");
    }

    @Override
    public void close() throws IOException {
        MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
    }
}

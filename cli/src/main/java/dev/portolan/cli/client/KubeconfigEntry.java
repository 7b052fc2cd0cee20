package dev.portolan.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.connect.KubeconfigReader;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;

/**
 * A section of a local kubeconfig file, with access to the files that it names. Relative paths
 * start at the kubeconfig's directory.
 */
record KubeconfigEntry(KubeconfigReader.Section section) {
    Path file() {
        return Path.of(section.source());
    }

    JsonNode fields() {
        return section.fields();
    }

    String text(String field) {
        return section.text(field);
    }

    Path resolve(String path) {
        return file().toAbsolutePath().resolveSibling(path);
    }

    /** Returns the content of {@code FIELD-data}, or of the file that {@code FIELD} names. */
    Optional<String> dataOrFile(String field) {
        String data = text(field + "-data");
        if (data.isEmpty()) {
            return fileContent(field);
        }
        if (!text(field).isEmpty()) {
            throw problem("has both " + field + " and " + field + "-data; remove one");
        }
        try {
            return Optional.of(new String(Base64.getMimeDecoder().decode(data), UTF_8));
        } catch (IllegalArgumentException e) {
            throw problem("has a " + field + "-data that is not Base64");
        }
    }

    Optional<String> fileContent(String field) {
        try {
            return text(field).isEmpty()
                    ? Optional.empty()
                    : Optional.of(InputFile.read(resolve(text(field))));
        } catch (IOException e) {
            throw new ClientException(this + " names a " + field + " that cannot be read", e);
        }
    }

    ClientException problem(String predicate) {
        return new ClientException(this + " " + predicate);
    }

    @Override
    public String toString() {
        return section.toString();
    }
}

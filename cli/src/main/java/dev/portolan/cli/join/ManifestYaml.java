package dev.portolan.cli.join;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.resource.Document;

import java.util.List;

/** Manifests for {@code kubectl apply -f}, with a comment that says where to apply them. */
public record ManifestYaml(String comment, List<Document> objects) {
    private static final YAMLMapper YAML =
            YAMLMapper.builder()
                    .enable(YAMLGenerator.Feature.LITERAL_BLOCK_STYLE)
                    .disable(YAMLGenerator.Feature.SPLIT_LINES)
                    .build();

    /** Returns the comment followed by one YAML document for each object. */
    public String text() {
        StringBuilder yaml = new StringBuilder();
        comment.lines().forEach(line -> yaml.append("# ").append(line).append('\n'));
        try {
            for (Document object : objects) {
                yaml.append(YAML.writeValueAsString(object.node()));
            }
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialise a manifest as YAML", e);
        }
        return yaml.toString();
    }
}

package dev.portolan.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.connect.RemediationHints;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;

final class WrappedTextTest {
    @Test
    void theCommandThatAllowsACustomKindStaysOnOneLine() {
        String message =
                RemediationHints.forCustomKind(
                        RemediationHints.withHint(403, "User \"portolan\" is forbidden"),
                        new ResourceType("example.org", "databases"));

        List<String> lines = WrappedText.of("  ! ", message + "; 0 of 1 ready").lines().toList();

        assertThat(lines)
                .endsWith("    " + message.substring(message.indexOf("echo")), "    0 of 1 ready");
    }
}

package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;

/** Tests that streams and arrays decode alike, including values that cross the buffer boundary. */
class BinaryReaderTest {
    private static final List<Integer> LENGTHS =
            List.of(0, 1, 70_000, 65_535, 3, 65_536, 200_000, 9);
    private static final ResourceKey KEY =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "wäb");

    @Test
    void roundTripsFromArrayAndStream() {
        byte[] encoded = encodeSample();

        BinaryReader array = new BinaryReader(encoded);
        assertReadsSample(array);
        array.expectEnd();
        BinaryReader stream = new BinaryReader(new ByteArrayInputStream(encoded));
        assertReadsSample(stream);
        stream.expectEnd();
    }

    @Test
    void rejectsTruncatedInput() {
        byte[] encoded = encodeSample();
        for (int length = 0; length < encoded.length; length += 9_973) {
            byte[] truncated = Arrays.copyOf(encoded, length);

            assertThatThrownBy(() -> assertReadsSample(new BinaryReader(truncated)))
                    .isInstanceOf(StateFormatException.class);
            assertThatThrownBy(() ->
                            assertReadsSample(
                                    new BinaryReader(new ByteArrayInputStream(truncated))))
                    .isInstanceOf(StateFormatException.class)
                    .hasMessage("unexpected end of data at byte " + length);
        }
    }

    @Test
    void rejectsTrailingData() {
        BinaryReader array = new BinaryReader(new byte[2]);
        BinaryReader stream = new BinaryReader(new ByteArrayInputStream(new byte[2]));

        assertThat(array.readTag()).isEqualTo(stream.readTag());
        assertThatThrownBy(array::expectEnd).hasMessage("unexpected trailing data after byte 1");
        assertThatThrownBy(stream::expectEnd).hasMessage("unexpected trailing data after byte 1");
    }

    @Test
    void internsResourceTypesAndNamespaces() {
        byte[] encoded = encodeSample();
        ResourceKey first = new BinaryReader(encoded).readKey();
        ResourceKey second = new BinaryReader(encoded.clone()).readKey();

        assertThat(first).isEqualTo(second).isEqualTo(KEY);
        assertThat(first.type()).isSameAs(second.type());
        assertThat(first.namespace()).isSameAs(second.namespace());
    }

    private static byte[] encodeSample() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryWriter out = new BinaryWriter(bytes);
        for (int length : LENGTHS) {
            out.writeKey(KEY);
            out.writeNumber(length);
            out.writeBytes(content(length));
            out.writeNumber(-7L * length);
            out.writeString("x".repeat(length));
        }
        return bytes.toByteArray();
    }

    private static void assertReadsSample(BinaryReader in) {
        for (int length : LENGTHS) {
            assertThat(in.readKey()).isEqualTo(KEY);
            assertThat(in.readInt()).isEqualTo(length);
            assertThat(in.readBytes()).isEqualTo(content(length));
            assertThat(in.readLong()).isEqualTo(-7L * length);
            assertThat(in.readString()).hasSize(length);
        }
    }

    private static byte[] content(int length) {
        byte[] content = new byte[length];
        for (int i = 0; i < length; i++) {
            content[i] = (byte) i;
        }
        return content;
    }
}

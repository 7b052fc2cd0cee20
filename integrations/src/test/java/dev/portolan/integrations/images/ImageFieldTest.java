package dev.portolan.integrations.images;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

class ImageFieldTest {
    @Test
    void findsImagesAtAnyDepthExceptInTheStatus() {
        Document object =
                Document.parse(
                        """
                        {"containers": [{"image": "root"}],
                         "spec": {"workers": [{"initContainers": [{"image": "deep"}]}]},
                         "status": {"containers": [{"image": "reported"}]}}
                        """);

        assertThat(ImageField.imagesIn(object.mutableCopy())).containsExactly("root", "deep");
    }
}

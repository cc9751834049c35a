package io.gq.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class CredentialsFileTest {

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    private static String profile(String id) {
        return "[default]\naws_access_key_id=" + id + "\naws_secret_access_key=s\naws_session_token=" + id + "-token\n";
    }

    @Test
    void shouldSignWithTheNewestCompleteKeys(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("credentials"), profile("old"));
        s3.credentialsFile = file.toString();
        ObjectStore store = s3.open();

        store.delete("a");
        Files.writeString(file, "[default]\naws_access_key_id=new\n");
        store.delete("a");
        Files.writeString(file, profile("new"));
        store.delete("a");
        Files.delete(file);
        store.delete("a");

        assertThat(s3.requests())
                .extracting(request -> request.header("X-Amz-Security-Token"))
                .containsExactly("old-token", "old-token", "new-token", "new-token");
        assertThat(s3.requests().get(2).header("Authorization")).contains("Credential=new/");
    }
}

package io.gq.client.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.proto.v1.SecurityRecord;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BackupSecurityTest {

    @Test
    void shouldSplitALargeStateAndKeepEachTokenWithItsOwner() throws InvalidProtocolBufferException {
        SecurityRecord.Builder saved = SecurityRecord.newBuilder();
        saved.addTenantsBuilder().setName("acme");
        for (int i = 0; i < 10_000; i++) {
            saved.addUsersBuilder().getUserBuilder().setName("user" + i);
            saved.addTokensBuilder()
                    .setTextSha256(ByteString.copyFrom(new byte[32]))
                    .getTokenBuilder()
                    .setOwner("user" + i);
            saved.addAclsBuilder().setPrincipal("User:user" + i);
        }

        BackupSecurity security = BackupSecurity.of(saved.build());

        assertThat(security.parts()).hasSizeGreaterThan(5).allMatch(part -> part.remaining() <= 64 << 10);
        SecurityRecord.Builder joined = SecurityRecord.newBuilder();
        for (ByteBuffer bytes : security.parts()) {
            SecurityRecord part = SecurityRecord.parseFrom(bytes);
            assertThat(part.getTokensList().stream()
                            .map(token -> token.getToken().getOwner()))
                    .containsExactlyElementsOf(part.getUsersList().stream()
                            .map(user -> user.getUser().getName())
                            .toList());
            joined.mergeFrom(part);
        }
        assertThat(joined.build()).isEqualTo(saved.build());
    }
}

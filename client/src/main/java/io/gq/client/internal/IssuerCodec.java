package io.gq.client.internal;

import io.gq.core.security.Issuer;
import io.gq.proto.v1.IssuerInfo;
import java.time.Duration;

/** Converts between an issuer and its message. Reading an invalid message throws INVALID_REQUEST. */
public final class IssuerCodec {

    private IssuerCodec() {}

    public static IssuerInfo encode(Issuer issuer) {
        return IssuerInfo.newBuilder()
                .setAlias(issuer.alias())
                .setUrl(issuer.url())
                .addAllAudiences(issuer.audiences())
                .setUserClaim(issuer.userClaim())
                .setRolesClaim(issuer.rolesClaim())
                .putAllRequiredClaims(issuer.requiredClaims())
                .setKeysUrl(issuer.keysUrl())
                .setKeys(issuer.keys())
                .setLifetimeMaxMs(issuer.lifetimeMax().toMillis())
                .setClockSkewMs(issuer.clockSkew().toMillis())
                .build();
    }

    public static Issuer decode(IssuerInfo info) {
        return new Issuer(
                info.getAlias(),
                info.getUrl(),
                info.getAudiencesList(),
                info.getUserClaim(),
                info.getRolesClaim(),
                info.getRequiredClaimsMap(),
                info.getKeysUrl(),
                info.getKeys(),
                Duration.ofMillis(info.getLifetimeMaxMs()),
                Duration.ofMillis(info.getClockSkewMs()));
    }
}

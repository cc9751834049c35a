package io.gq.controller.image;

import com.google.protobuf.ByteString;
import io.gq.core.security.Token;

/** @param textSha256 the hash of the token's text, which is random enough not to need a slow one */
public record StoredToken(Token token, ByteString textSha256) {}
